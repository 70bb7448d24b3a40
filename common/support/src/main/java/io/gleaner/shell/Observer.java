package io.gleaner.shell;

/**
 * Is told what the parser reads. It must not change the tokens, so that it has no influence on how
 * values are quoted.
 */
interface Observer {
  /** Ignores everything. */
  Observer NONE = new Observer() {};

  /** A script, a subshell, a command substitution or the list of an array begins. */
  default void enter(boolean hasCommands) {}

  /** What {@link #enter} has begun ends. */
  default void leave() {}

  /** A word, an operator or white space begins at this position of the text. */
  default void position(int at) {}

  /** The current simple command has a further word, which may be the target of a redirection. */
  default void word(Token word, boolean isAssignment) {}

  /** The next word is the target of this operator, which directly follows {@code before}. */
  default void redirection(String operator, char before) {}

  /** The current command has a here-document, whose body follows the line. */
  default void hereDocument() {}

  /** The body of the oldest open here-document has been read. */
  default void body(String text, boolean isQuoted) {}

  /**
   * The end of the token's value, from position {@code at} on, stands for this expansion. Of a
   * special parameter such as {@code $1}, the parser has read only the dollar sign so far.
   */
  default void expansion(Token token, int at, String typed, char next) {}

  /** A command in double parentheses has been read. */
  default void arithmetic(String typed) {}

  /** A reserved word has been read, such as {@code then} or a brace. */
  default void reserved(String word) {}

  /** The current simple command ends. It may be empty. */
  default void endCommand() {}

  /** An operator that separates commands has been read, such as {@code &&} or a newline. */
  default void operator(String operator) {}

  /** The text has ended inside quotes or parentheses. */
  default void unclosed() {}
}
