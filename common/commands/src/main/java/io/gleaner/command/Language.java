package io.gleaner.command;

import io.gleaner.shell.ShellCall;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The little that a loose scan must know about a language. */
@SuppressWarnings("ImmutableEnumChecker") // Its lists come from List.of.
enum Language {
  SHELL("sh bash zsh ksh", "", "#", ""),
  PYTHON("py pyx", "python pypy ipython", "#", "__init__.py __main__.py"),
  R("r rmd", "R Rscript", "#", ".Rprofile .Renviron"),
  PERL("pl pm", "perl", "#", ""),
  JAVASCRIPT(
      "js mjs cjs ts jsx tsx",
      "node nodejs deno bun tsx",
      "//",
      "index.js index.mjs index.cjs index.ts package.json"),
  MAKE("mk", "make gmake", "#", "Makefile makefile GNUmakefile"),
  WITH_SLASHES("java php", "php", "//", ""),
  WITH_DASHES("sql lua", "lua luajit", "--", ""),
  WITH_PERCENT("m", "octave matlab", "%", ""),
  AWK("awk", "awk gawk mawk nawk", "#", ""),
  OTHER("rb jl tcl sed jq ipynb", "ruby julia tclsh jq", "#", "");

  private static final Map<String, Language> BY_EXTENSION = new HashMap<>();
  private static final Map<String, Language> BY_PROGRAM = new HashMap<>();

  static {
    for (Language language : values()) {
      language.extensions.forEach(extension -> BY_EXTENSION.put(extension, language));
      language.programs.forEach(program -> BY_PROGRAM.put(program, language));
    }
  }

  /** The extensions of its source files, in lower case. */
  private final List<String> extensions;

  /** What begins a comment that lasts to the end of the line. */
  final String comment;

  /** The files that its interpreter reads from a folder although no script names them. */
  final List<String> implicitFiles;

  private final List<String> programs;

  Language(String extensions, String programs, String comment, String implicitFiles) {
    this.extensions = words(extensions);
    this.programs = words(programs);
    this.comment = comment;
    this.implicitFiles = words(implicitFiles);
  }

  private static List<String> words(String list) {
    return list.isEmpty() ? List.of() : List.of(list.split(" "));
  }

  /** Returns what it usually appends to the name of a module. */
  List<String> stemEndings() {
    return switch (this) {
      case PYTHON -> List.of(".py");
      case PERL -> List.of(".pm");
      case JAVASCRIPT -> List.of(".js");
      default -> List.of();
    };
  }

  /** Returns the language of a source file with this name. */
  static Optional<Language> ofFile(String name) {
    String base = Names.base(name);
    int dot = base.lastIndexOf('.');
    if (dot < 0) {
      return Optional.of(MAKE).filter(make -> make.implicitFiles.contains(base));
    }
    return Optional.ofNullable(BY_EXTENSION.get(base.substring(dot + 1).toLowerCase(Locale.ROOT)));
  }

  /** Returns the language that a program interprets. Its name may end in a version. */
  static Optional<Language> ofProgram(String program) {
    String name = Names.base(program);
    int end = name.length();
    while (end > 0 && "0123456789.".indexOf(name.charAt(end - 1)) >= 0) {
      end--;
    }
    return name.contains("sh") && ShellCall.isShell(name)
        ? Optional.of(SHELL)
        : Optional.ofNullable(BY_PROGRAM.get(name.substring(0, end)));
  }

  /** Returns the language that the first line of a script names after {@code #!}. */
  static Optional<Language> ofFirstLine(String text) {
    return text.lines()
        .limit(1)
        .filter(line -> line.startsWith("#!"))
        .flatMap(line -> LooseScan.parts(line).stream())
        .flatMap(word -> ofProgram(word).stream())
        .findFirst();
  }
}
