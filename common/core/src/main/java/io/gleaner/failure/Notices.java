package io.gleaner.failure;

import java.util.function.Consumer;

/**
 * Receives sentences for the user, at two levels. Its methods may be called from any thread. This
 * is deliberately not a functional interface, because a lambda would merge the levels unnoticed.
 */
public interface Notices {
  /** Discards every sentence. */
  Notices NONE = to(sentence -> {});

  /** Reports something that needs attention. */
  void say(String sentence);

  /** Reports something that a correct run prints too. {@code --quiet} leaves it out. */
  void remark(String sentence);

  /** Returns how advice for this user is worded. */
  default FrontEnd frontEnd() {
    return FrontEnd.RUN;
  }

  /** Returns notices that go to one receiver, whatever their level. */
  static Notices to(Consumer<String> receiver) {
    return to(receiver, receiver);
  }

  /** Returns notices that go to a separate receiver for each level. */
  static Notices to(Consumer<String> important, Consumer<String> routine) {
    return new Notices() {
      @Override
      public void say(String sentence) {
        important.accept(sentence);
      }

      @Override
      public void remark(String sentence) {
        routine.accept(sentence);
      }
    };
  }
}
