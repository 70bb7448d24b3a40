import pytest
from support import script, write

pytestmark = pytest.mark.quick

MODEL = """
    SCALE = 1
    OFFSET = None
    OPTIONS = {"round": False}
    TITLE = "unused"
    LIMIT = 1
    LIMIT += 1
    cache = {}
    memo = {0: 0}
    calls = 0
    _loaded = False

    def score(x):
        global calls
        calls += 1
        memo[x] = load() + len(memo) + LIMIT + bool(OFFSET) + OPTIONS["round"]
        return cache.setdefault(x, x * SCALE)

    def load():
        global _loaded
        if not _loaded:
            _loaded = True
        return 0

    def set_scale(value):
        global SCALE
        SCALE = value

    def report():
        print(TITLE)

    class Model:
        def size(self):
            return 77
"""


@pytest.mark.parametrize(
    ("action", "message"),
    [
        ("model.score(1)", ""),
        ("model.TITLE = 'other'", ""),
        ("model.SCALE = 7; options = dict(initializer=model.set_scale, initargs=[7])", ""),
        ("model.SCALE = 7; options = dict(initializer=lambda: setattr(model, 'SCALE', 7))", ""),
        ("model.SCALE = 7; function = lambda x: model.set_scale(x) or model.score(x)", ""),
        ("file.write_text('# A comment.' + chr(10) + file.read_text())", ""),
        ("file.write_text(file.read_text().replace('77', '8'))", "Warning: model.py was edited"),
        ("file.write_text(file.read_text().replace('*', '+'))", "Warning: model.py was edited"),
        ("model.SCALE = 7", "GleanerError: model.SCALE is 7 here"),
        ("model.SCALE = 7; options = dict(initializer=dict)", "GleanerError: model.SCALE is 7"),
        ("model.set_scale(7)", "GleanerError: model.SCALE is 7 here"),
        ("model.OFFSET = 2", "GleanerError: model.OFFSET is 2 here"),
        ("model.OPTIONS['round'] = True", "GleanerError: model.OPTIONS is"),
        ("model.TITLE = 'a'; function = lambda _: model.TITLE", "GleanerError: model.TITLE is"),
    ],
)
def test_a_module_that_differs_from_its_file_is_reported(action: str, message: str) -> None:
    write("model.py", MODEL)
    source = f"""
        import pathlib, warnings, model
        from gleaner._state._task import Task

        file, function, options = pathlib.Path("model.py"), model.score, dict()
        {action}
        warnings.simplefilter("error")
        Task(function, options)
    """
    assert message in script(source, code=1 if message else 0)


CONFIG = """
    import dataclasses, logging, os, sqlite3, time

    @dataclasses.dataclass
    class Config:
        lr: float = 1
        workers: int = 1

    class Plain:
        def __init__(self):
            self.depth = 1

    RATE = float(os.environ.get("RATE", "1"))
    OPTS = {}
    cfg, plain = Config(), Plain()
    PID, STARTED = os.getpid(), time.time()
    log, db = logging.getLogger("work"), sqlite3.connect(":memory:")
    cache = {}
    count = int("0")

    def work(x):
        global count
        count += 1
        log.debug("%s %s %s", PID, STARTED, db)
        return cache.setdefault(x, RATE * OPTS.get("k", 1) * cfg.lr * plain.depth)

    def train(cfg, x):
        return cfg.lr * x

    def set_rate(value):
        global RATE
        RATE = value
"""


@pytest.mark.parametrize(
    ("action", "message"),
    [
        ("config.RATE = 7", "config.RATE is 7 here, but workers import config.py anew"),
        ("config.set_rate(7)", "config.RATE is 7 here"),
        ("config.RATE = 7; function = lambda _: config.RATE", "config.RATE is 7 here"),
        ("config.OPTS['k'] = 7", "config.OPTS is {'k': 7} here"),
        ("config.cfg.lr = 7", "config.cfg.lr is 7 here"),
        ("config.plain.depth = 7", "config.plain.depth is 7 here"),
        ("config.work(1); config.cache[2] = config.count = 2; config.log.level = 10", ""),
        ("config.RATE = 1; config.cfg.workers = 8", ""),
        ("if not function: config.RATE = config.PID = config.STARTED = config.db = 7", ""),
        ("config.RATE = 7; options = dict(env=dict(RATE='7'))", ""),
        ("config.RATE = 7; options = dict(initializer=config.set_rate, initargs=[7])", ""),
        ("config.cfg.lr = 7; function = functools.partial(config.train, config.cfg)", ""),
        ("from config import cfg; cfg.lr = 7; function = lambda _: cfg.lr", ""),
    ],
)
def test_an_assigned_setting_is_compared_with_a_new_import(action: str, message: str) -> None:
    write("config.py", CONFIG)
    source = f"""
        import functools, config
        from gleaner._state._task import Task

        function, options = config.work, dict()
        {action}
        Task(function, options)
    """
    assert message in script(source, code=1 if message else 0)


@pytest.mark.usefixtures("stand_in")
def test_an_executor_checks_the_settings_at_each_call() -> None:
    write("model.py", MODEL)
    source = """
        import gleaner, model

        with gleaner.Executor(1) as pool:
            print(pool.submit(model.score, 10).result())
            model.SCALE = 7
            print(pool.submit(model.score, 10).exception())
    """
    assert script(source).startswith("10\nmodel.SCALE is 7 here")
