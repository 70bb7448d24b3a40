package io.gleaner.shell;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How the commands of a shell script are joined. The <em>main shell</em> is the one that reads the
 * script, without its functions and subshells.
 *
 * @param pipes the pipes of the main shell, in the order in which they end
 * @param hasLoop whether the main shell runs a loop, which it does not for a loop within a pipe
 * @param programs the programs of all simple commands
 */
public record ScriptOutline(
    List<Pipe> pipes,
    Ending ending,
    boolean hasLoop,
    boolean hasBackgroundCommand,
    boolean hasHereDocument,
    Set<String> programs) {

  /**
   * Two or more commands that are joined by {@code |}.
   *
   * @param mayBeSkipped whether the script may succeed without running the pipe
   */
  public record Pipe(List<Stage> stages, Handling handling, boolean mayBeSkipped) {}

  /**
   * One command of a pipe.
   *
   * @param program the program of a simple command, or an empty text for any other
   * @param start the position of its text in the script
   */
  public record Stage(String program, int start, String text) {}

  /** What a script does with the exit code of a pipe. */
  public enum Handling {
    NONE,
    /** It tests the code, with {@code ||}, {@code !}, a condition or {@code $?}. */
    TESTED,
    /** It discards the code with {@code || true}. */
    TOLERATED
  }

  /** What a script ends with. */
  public enum Ending {
    PIPE,
    /** A compound command, such as a loop, whose body ends with a pipe. */
    PIPE_IN_COMPOUND_COMMAND,
    /** A simple command that runs unless an earlier command has failed or exited. */
    SIMPLE_COMMAND,
    OTHER
  }

  /** Reads a script. Returns empty if it ends within a quote, a command or a compound command. */
  public static Optional<ScriptOutline> of(String script) {
    Reader reader = new Reader(script);
    try {
      CommandParser.script(new ScriptCursor(script, reader));
    } catch (StackOverflowError nestedTooDeeply) {
      return Optional.empty();
    }
    return reader.isWhole ? Optional.ofNullable(reader.outline) : Optional.empty();
  }

  /** The commands of a shell, or the body of a compound command. */
  private static final class Block {
    final boolean isShell;
    final boolean isInMainShell;
    final List<Stage> stages = new ArrayList<>();

    /** The index of the first pipe in the current list of commands that && and || join. */
    int listStart;

    /** The index of the first pipe in the condition that is being read. */
    int conditionStart;

    /** The index of the first pipe after the last {@code ||}. */
    int alternativeStart;

    /** The index of the first pipe in the latest earlier list that has any. */
    int previousListStart;

    int position;
    int commandStart;

    /** The current command's program. Null before that command, and empty until it has one. */
    @Nullable String program;

    boolean awaitsCommand;
    boolean awaitsTarget;
    boolean followsOr;
    boolean isNegated;
    boolean pipelineHasLoop;
    boolean bodyEndsWithPipe;
    boolean hasLoop;
    Ending ending = Ending.OTHER;

    Block(boolean isShell, boolean isInMainShell, int firstPipe) {
      this.listStart = firstPipe;
      this.previousListStart = firstPipe;
      this.conditionStart = firstPipe;
      this.isShell = isShell;
      this.isInMainShell = isInMainShell;
    }

    /** Notes a part of a command, and returns whether that command still lacks its program. */
    boolean continueCommand() {
      awaitsCommand = false;
      if (program == null) {
        program = "";
        commandStart = position;
      }
      return program.isEmpty();
    }

    void endCommand(String script) {
      if (program != null) {
        stages.add(new Stage(program, commandStart, script.substring(commandStart, position)));
        program = null;
      }
    }
  }

  private static final class Reader implements Observer {
    private final Deque<Block> blocks = new ArrayDeque<>(List.of(new Block(true, true, 0)));
    private final List<Pipe> pipes = new ArrayList<>();
    private final Set<String> programs = new HashSet<>();
    private final String script;
    private boolean hasBackgroundCommand;
    private boolean hasHereDocument;
    private boolean isWhole = true;
    private @Nullable ScriptOutline outline;

    Reader(String script) {
      this.script = script;
    }

    @Override
    public void position(int at) {
      blocks.getFirst().position = at;
    }

    @Override
    public void enter(boolean hasCommands) {
      blocks.getFirst().continueCommand();
      blocks.push(new Block(/* isShell= */ true, blocks.size() == 1, pipes.size()));
    }

    @Override
    public void leave() {
      if (!blocks.getFirst().isShell || blocks.size() == 1) {
        isWhole = false;
        return;
      }
      Block shell = close();
      if (blocks.size() == 1) {
        outline =
            new ScriptOutline(
                List.copyOf(pipes),
                shell.ending,
                shell.hasLoop,
                hasBackgroundCommand,
                hasHereDocument,
                Set.copyOf(programs));
      }
    }

    @Override
    public void word(Token word, boolean isAssignment) {
      Block block = blocks.getFirst();
      String text = word.value.toString();
      boolean isProgram =
          block.continueCommand() && !isAssignment && !block.awaitsTarget && !text.equals("time");
      block.awaitsTarget = false;
      if (word.source.contains("$?")) {
        handle(block.previousListStart, pipes.size(), Handling.TESTED);
      }
      if (isProgram && block.followsOr && (text.equals("true") || text.equals(":"))) {
        handle(block.listStart, block.alternativeStart, Handling.TOLERATED);
      }
      if (isProgram && List.of("for", "select", "case").contains(word.source)) {
        open(/* isLoop= */ !text.equals("case"));
      } else if (isProgram) {
        block.program = text;
        programs.add(text);
      }
    }

    @Override
    public void reserved(String word) {
      switch (word) {
        case "if", "{" -> open(/* isLoop= */ false);
        case "while", "until" -> open(/* isLoop= */ true);
        case "!" -> blocks.getFirst().isNegated = true;
        case "elif" -> blocks.getFirst().conditionStart = pipes.size();
        case "then", "do" ->
            handle(blocks.getFirst().conditionStart, pipes.size(), Handling.TESTED);
        case "fi", "}", "done", "esac" -> closeCompoundCommand();
        default -> {}
      }
    }

    @Override
    public void operator(String operator) {
      Block block = blocks.getFirst();
      switch (operator) {
        case "|", "|&" -> {
          block.endCommand(script);
          block.awaitsCommand = true;
        }
        case "&&", "||" -> {
          endPipeline(block);
          if (operator.equals("||")) {
            block.followsOr = true;
            block.alternativeStart = pipes.size();
            handle(block.listStart, pipes.size(), Handling.TESTED);
          }
          block.awaitsCommand = true;
        }
        case "&" -> {
          endList(block);
          block.ending = Ending.OTHER;
          hasBackgroundCommand = true;
        }
        default -> {
          if (!block.awaitsCommand) {
            endList(block);
          }
        }
      }
    }

    @Override
    public void redirection(String operator, char before) {
      blocks.getFirst().awaitsTarget = true;
    }

    @Override
    public void arithmetic(String typed) {
      blocks.getFirst().continueCommand();
    }

    @Override
    public void hereDocument() {
      hasHereDocument = true;
    }

    @Override
    public void unclosed() {
      isWhole = false;
    }

    private void open(boolean isLoop) {
      Block outer = blocks.getFirst();
      // Only the body of a function follows a name.
      Block block =
          new Block(
              /* isShell= */ false, outer.continueCommand() && outer.isInMainShell, pipes.size());
      block.hasLoop = isLoop;
      blocks.push(block);
    }

    private void closeCompoundCommand() {
      if (blocks.getFirst().isShell) {
        isWhole = false;
        return;
      }
      Block block = close();
      Block outer = blocks.getFirst();
      outer.pipelineHasLoop |= block.hasLoop && block.isInMainShell;
      outer.bodyEndsWithPipe =
          block.ending == Ending.PIPE || block.ending == Ending.PIPE_IN_COMPOUND_COMMAND;
    }

    private Block close() {
      Block block = blocks.pop();
      isWhole &= !block.awaitsCommand;
      endPipeline(block);
      return block;
    }

    private void handle(int from, int to, Handling handling) {
      pipes
          .subList(from, to)
          .replaceAll(pipe ->
              pipe.handling == Handling.TOLERATED
                  ? pipe
                  : new Pipe(pipe.stages, handling, pipe.mayBeSkipped));
    }

    private void endList(Block block) {
      endPipeline(block);
      block.followsOr = false;
      if (block.listStart < pipes.size()) {
        block.previousListStart = block.listStart;
        block.listStart = pipes.size();
      }
    }

    private void endPipeline(Block block) {
      block.endCommand(script);
      if (block.stages.size() > 1) {
        block.ending = Ending.PIPE;
        if (block.isInMainShell) {
          Handling handling = block.isNegated ? Handling.TESTED : Handling.NONE;
          pipes.add(
              new Pipe(List.copyOf(block.stages), handling, block.followsOr || !block.isShell));
        }
      } else if (block.stages.size() == 1) {
        boolean isSimple = !block.stages.get(0).program().isEmpty() && !block.followsOr;
        Ending other = block.bodyEndsWithPipe ? Ending.PIPE_IN_COMPOUND_COMMAND : Ending.OTHER;
        block.ending = isSimple ? Ending.SIMPLE_COMMAND : other;
        block.hasLoop |= block.pipelineHasLoop;
      }
      block.stages.clear();
      block.isNegated = false;
      block.pipelineHasLoop = false;
      block.bodyEndsWithPipe = false;
    }
  }
}
