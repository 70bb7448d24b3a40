import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;

/** Gleaner's handler for items with many ids. The handler for one id is taken from the manual. */
public final class BackfillMany implements WorkHandler {
  @Override
  public Bytes handle(WorkContext context, Bytes ids) {
    Users.update(ids.text());
    return Bytes.EMPTY;
  }
}
