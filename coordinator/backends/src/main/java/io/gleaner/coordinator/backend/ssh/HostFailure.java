package io.gleaner.coordinator.backend.ssh;

/** Says why a connection to a host could not be set up. The message is a clause for the user. */
final class HostFailure extends Exception {
  private static final long serialVersionUID = 1L;

  /** Whether trying again can help. */
  enum Kind {
    /** The host or the network is down. */
    UNREACHABLE,
    /** The login was refused without asking the user, who may know a password. */
    NEEDS_USER,
    /** The login was refused after asking the user. More attempts could lock the account. */
    REFUSED,
    /** Something must be corrected first, unless the host has worked before. */
    UNFIT
  }

  final Kind kind;

  HostFailure(Kind kind, String reason) {
    super(reason.replaceFirst("\\.$", ""));
    this.kind = kind;
  }

  HostFailure asUnreachable() {
    return new HostFailure(Kind.UNREACHABLE, reason());
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
