package io.gleaner.coordinator.store;

import io.gleaner.coordinator.output.ResultOutput;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.ledger.ItemResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compares files of JSON Lines by what their items gave, whichever Job has written them. */
public final class ResultContent {
  private ResultContent() {}

  /**
   * Returns a fingerprint of each line's item, outcome and output. The order of the lines, their
   * times and their workers play no part.
   */
  public static long fingerprint(Path file) throws IOException {
    long sum = 0;
    try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
      for (String text = lines.readLine(); text != null; text = lines.readLine()) {
        Bytes line = Bytes.latin1(text);
        sum +=
            ResultLine.parse(line.array()) == null
                ? Fingerprint.of(line)
                : fingerprint(OutputFolder.beside(file).locate(ResultLine.decode(line.array())));
      }
    }
    return sum;
  }

  private static long fingerprint(ItemResult result) throws IOException {
    Bytes output =
        result.large().isThere()
            ? Bytes.utf8(
                result.outputSize() + " " + ResultOutput.checksumOf(Path.of(result.large().name())))
            : result.output();
    return Fingerprint.add(
        Fingerprint.add(Fingerprint.of(result.item()), result.done() ? 1 : 0), output);
  }
}
