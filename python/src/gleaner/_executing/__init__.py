"""The parts of the Executor and of the joblib backend."""
