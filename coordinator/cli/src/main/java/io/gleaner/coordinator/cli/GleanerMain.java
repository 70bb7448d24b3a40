package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.context.Preloading;
import io.gleaner.coordinator.cli.context.RemoteCommand;
import io.gleaner.coordinator.cli.kubectl.ApplyCommand;
import io.gleaner.coordinator.cli.kubectl.CoordinatorCommand;
import io.gleaner.coordinator.cli.kubectl.DeleteCommand;
import io.gleaner.coordinator.cli.kubectl.GetCommand;
import io.gleaner.coordinator.cli.kubectl.LogsCommand;
import io.gleaner.coordinator.cli.kubectl.WaitCommand;
import io.gleaner.coordinator.cli.manage.AttachCommand;
import io.gleaner.coordinator.cli.manage.CancelCommand;
import io.gleaner.coordinator.cli.manage.DeadLettersCommand;
import io.gleaner.coordinator.cli.manage.DeclareDeadCommand;
import io.gleaner.coordinator.cli.manage.ResultsCommand;
import io.gleaner.coordinator.cli.manage.ResumeCommand;
import io.gleaner.coordinator.cli.manage.RetryCommand;
import io.gleaner.coordinator.cli.manage.ScaleCommand;
import io.gleaner.coordinator.cli.manage.StatusCommand;
import io.gleaner.coordinator.cli.manage.SuspendCommand;
import io.gleaner.coordinator.cli.manage.TopCommand;
import io.gleaner.coordinator.cli.monitor.MonitorCommand;
import io.gleaner.coordinator.cli.overlay.InspectCommand;
import io.gleaner.coordinator.cli.overlay.PlanNightCommand;
import io.gleaner.coordinator.cli.run.FillCommand;
import io.gleaner.coordinator.cli.run.RunCommand;
import io.gleaner.coordinator.control.RunElsewhereException;
import io.gleaner.coordinator.input.KeyColumn;
import io.gleaner.coordinator.owner.StateLock;
import io.gleaner.coordinator.watch.progress.ClientEvents;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Spelling;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.jvm.UncaughtErrors;
import io.gleaner.notation.JobName;
import io.gleaner.options.Converters;
import io.gleaner.options.IneffectiveOptions;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.ClassPreloader;
import io.gleaner.process.ProgramLogging;
import io.gleaner.process.Signals;
import io.gleaner.statefolder.FolderFence;
import io.gleaner.statefolder.StateFolder;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of all {@code gleaner} commands except {@code worker}. */
public final class GleanerMain {
  private static final List<String> COMMANDS = CommandGroup.allCommands();
  private static final List<String> UNLISTED_COMMANDS =
      List.of(InspectCommand.NAME, PlanNightCommand.NAME);

  private GleanerMain() {}

  /** Runs the command and exits with its code. */
  public static void main(String[] args) {
    CallerEnvironment.applyMachineProperties();
    ClassPreloader.loadIfRequested();
    Signals.stopOnSchedulerWarnings();
    ProgramLogging.install();
    CliContext context = CliContext.ofProcess();
    UncaughtErrors.onUncaughtErrors(context::say);
    StateLock.whenReplaced(folder -> haltAsReplaced(folder, context));
    Interruption.exitAtCtrlC(() -> {});
    Interruption.exit(run(args, context));
  }

  /**
   * Ends the program as if it had been killed, because cleaning up would stop workers that the
   * successor has adopted.
   */
  private static synchronized void haltAsReplaced(StateFolder folder, CliContext context) {
    try {
      context.say(FolderFence.explanation(folder));
    } finally {
      Runtime.getRuntime().halt(ExitCode.ERROR.code());
    }
  }

  /** Runs a command and returns its exit code. */
  public static int run(String[] args, CliContext context) {
    // The parser's own errors are events too, so this option is taken out before parsing.
    if (args.length > 1 && args[1].equals(ClientEvents.OPTION)) {
      List<String> others = new ArrayList<>(List.of(args));
      others.remove(1);
      return run(others.toArray(String[]::new), context.withEvents());
    }
    if (args.length == 1 && args[0].equals("--version")) {
      // The parser would first build every subcommand, which is slow.
      Stream.of(PackagedFile.version(GleanerMain.class)).forEach(context::println);
      return ExitCode.COMPLETE.code();
    }
    if (args.length > 0 && args[0].equals("fill")) {
      return fill(List.of(args).subList(1, args.length), context);
    }
    boolean help = args.length == 0 || args[0].equals("help");
    String[] given =
        help
            ? Stream.concat(Stream.of(args).skip(1), Stream.of("--help")).toArray(String[]::new)
            : args;
    Supplier<CommandLine> line = () -> commandLine(context, given[0]);
    return (given[0].equals("run") ? Preloading.beside(line) : line.get()).execute(given);
  }

  private static int fill(List<String> given, CliContext context) {
    List<String> words = new ArrayList<>(List.of("fill"));
    try {
      words.addAll(context.jobValues().fillArguments(given));
    } catch (GleanerException e) {
      return context.tell(e, /* verbose= */ false).code();
    }
    return commandLine(context, "fill").execute(words.toArray(String[]::new));
  }

  /**
   * Builds the command-line parser. If {@code first} names a subcommand, only that one is added,
   * because adding all is slow.
   */
  public static CommandLine commandLine(CliContext context, String first) {
    GleanerCommand root = new GleanerCommand(context);
    boolean named = COMMANDS.contains(first) || UNLISTED_COMMANDS.contains(first);
    CommandLine line =
        new CommandLine(named ? CommandSpec.wrapWithoutInspection(root).name("gleaner") : root);
    line.getCommandSpec().versionProvider(() -> PackagedFile.version(GleanerMain.class));
    if (!named) {
      line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroup::render);
    }
    for (String name : named ? List.of(first) : COMMANDS) {
      line.addSubcommand(name, subcommand(name));
    }
    for (CommandLine command : line.getSubcommands().values()) {
      List<Object> parts = new ArrayList<>(command.getMixins().values());
      parts.add(command.getCommand());
      for (Object part : parts) {
        if (part instanceof CommonOptions options) {
          options.context = context;
        }
      }
      // As with parallel and xargs, the words after the command's name or after ::: are not parsed
      // as options.
      boolean ofItems = Set.of("run", "fill").contains(command.getCommandName());
      command.setStopAtPositional(ofItems);
      UsageMessageSpec usage = command.getCommandSpec().usageMessage().abbreviateSynopsis(ofItems);
      if (ofItems) {
        usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, OptionTopic::render);
      }
      usage.footerHeading(
          List.of("", "%nExample:%n", "%nExamples:%n").get(Math.min(2, usage.footer().length)));
    }
    // These settings reach only the subcommands that were added before. Argument files are off
    // because an item may begin with @.
    return line.registerConverter(JobName.class, text -> Converters.read(text, JobName::new))
        .registerConverter(KeyColumn.class, KeyColumn::new)
        .registerConverter(Duration.class, new Converters.OfDuration())
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOut(new PrintWriter(context.out(), true, StandardCharsets.UTF_8))
        .setErr(new PrintWriter(context.err(), true, StandardCharsets.UTF_8))
        .setExecutionStrategy(parsed -> execute(parsed, context))
        .setParameterExceptionHandler((e, args) -> refuse(e, context))
        .setExecutionExceptionHandler((e, command, parsed) -> fail(e, command, context));
  }

  private static int fail(Exception error, CommandLine command, CliContext context) {
    ParseResult parsed = command.getParseResult();
    ExitCode code = context.tell(error, parsed.hasMatchedOption("--verbose"));
    // The arguments of a dry run may hold secrets.
    if (error instanceof RunElsewhereException elsewhere
        && !command.getCommandName().equals("run")) {
      RemoteCommand.suggest(context, elsewhere, parsed.originalArgs());
    }
    return code.code();
  }

  private static int execute(ParseResult parsed, CliContext context) {
    ParseResult command = parsed.subcommand();
    if (command != null && ShortRunHelp.isRequested(command)) {
      context.print(ShortRunHelp.TEXT);
      return ExitCode.COMPLETE.code();
    }
    // A detached run prints these warnings itself.
    if (command != null
        && !command.hasMatchedOption("--detach")
        && Set.of("run", "fill", "results").contains(command.commandSpec().name())) {
      IneffectiveOptions.warnings(command, context.env()).forEach(context::say);
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  private static Object subcommand(String name) {
    return switch (name) {
      case "run" -> new RunCommand();
      case "attach" -> new AttachCommand();
      case "fill" -> new FillCommand();
      case "wait" -> new WaitCommand();
      case "status" -> new StatusCommand();
      case "top" -> new TopCommand();
      case "dead-letters" -> new DeadLettersCommand();
      case "retry" -> new RetryCommand();
      case "resume" -> new ResumeCommand();
      case "scale" -> new ScaleCommand();
      case "declare-dead" -> new DeclareDeadCommand();
      case "suspend" -> new SuspendCommand();
      case "cancel" -> new CancelCommand();
      case "results" -> new ResultsCommand();
      case "delete" -> new DeleteCommand();
      case "apply" -> new ApplyCommand();
      case "get" -> new GetCommand();
      case "logs" -> new LogsCommand();
      case "coordinator" -> new CoordinatorCommand();
      case "monitor" -> new MonitorCommand();
      case "doctor" -> new DoctorCommand();
      case InspectCommand.NAME -> new InspectCommand();
      case PlanNightCommand.NAME -> new PlanNightCommand();
      default -> CommandLine.getCommandMethods(GleanerCommand.class, name).get(0);
    };
  }

  private static int refuse(ParameterException e, CliContext context) {
    CommandLine command = e.getCommandLine();
    context.sayError(sentence(e));
    if (context.events() == null) {
      String help = "Try '" + command.getCommandSpec().qualifiedName() + " --help'.";
      context.err().println(CliContext.callable(help, CliContext.PROGRAM));
    }
    return ExitCode.USAGE.code();
  }

  /** Suggests the options that begin with the given text, or else one with a similar spelling. */
  private static String nearestOption(String given, ParameterException e) {
    String name = given.replaceFirst("=.*", "");
    List<String> known =
        e.getCommandLine().getCommandSpec().optionsMap().keySet().stream()
            .filter(it -> it.startsWith("--"))
            .toList();
    List<String> longer = known.stream().filter(it -> it.startsWith(name)).limit(3).toList();
    return longer.isEmpty()
        ? Spelling.nearest(name, known)
        : " Did you mean " + String.join(" or ", longer) + "?";
  }

  private static String sentence(ParameterException e) {
    if (e instanceof UnmatchedArgumentException unmatched) {
      String first = unmatched.getUnmatched().stream().findFirst().orElse("");
      boolean inCommand = e.getCommandLine().getSubcommands().isEmpty();
      if (!inCommand && first.equals("conformance")) {
        return "conformance is a tool for developers, and is not part of this distribution. In a"
            + " checkout of Gleaner's sources, run ./gleaner conformance DIR.";
      }
      String what =
          first.startsWith("-")
              ? "unknown option"
              : inCommand ? "unexpected argument" : "unknown command";
      Optional<String> refusal = UnsupportedOptions.refusal(first);
      if (refusal.isPresent() && e.getCommandLine().getCommandName().equals("run")) {
        return refusal.get();
      }
      String hint = nearestOption(first, e);
      if (!inCommand && first.matches("-[jp].*")) {
        hint = " Options go after a command: gleaner run " + first + " ...";
      } else if (!inCommand && !first.startsWith("-")) {
        hint = Spelling.nearest(first, COMMANDS);
      } else if (first.matches("[0-9]+")
          && e.getCommandLine().getCommandSpec().findOption("--item") != null) {
        hint = " For one item, write --item " + first + ".";
      }
      return "%s '%s'.%s".formatted(what, first, hint);
    }
    String number =
        e.getArgSpec() instanceof OptionSpec option && option.longestName().equals("--item")
            ? "the number of an item, which gleaner top and dead-letters show"
            : "a whole number";
    String message =
        String.valueOf(e.getMessage()).replaceFirst("(?<= is not )(an int|a long)$", number);
    return message.endsWith(".") ? message : message + ".";
  }
}
