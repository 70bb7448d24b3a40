"""A call must not draw from a generator of which other calls have a copy."""

import pytest
from support import script, write

pytestmark = [pytest.mark.quick, pytest.mark.versions]

MODULE = """
    import random

    SEED = 42
    seeded = random.Random(SEED)
    unseeded = random.Random()

    def from_seeded(n):
        return seeded.random()

    def from_unseeded(n):
        return unseeded.random()
"""

SCRIPT = """
    import argparse, functools, os, random, sys, numpy, gleaner, draws
    from random import random as shared

    rng, modern, legacy = random.Random(1), numpy.random.default_rng(), numpy.random.RandomState()
    draw, options = rng.random, argparse.Namespace(seed=1)
    one_each = [random.Random(n) for n in range(3)]
    own = random.Random(1)

    class Simulation:
        def __init__(self):
            self.rng = random.Random()

        def step(self):
            return self.rng.random()

    simulation = Simulation()

    class Walk:
        def __init__(self, seed):
            self.seed = seed
            self.rng = random.Random(self.seed)
            self.rng.seed(seed)

        def __call__(self, n):
            return self.rng.random()

    class Reseeding(Walk):
        def run(self, n):
            self.rng.seed(n)
            return self(n)

    def unrelated(n):
        local = random.Random()
        local.seed(n)
        return local.random() + rng.random()

    def aliased(n):
        local = rng
        local.seed(n)
        return rng.random()

    def helper():
        return rng.random()

    def closure():
        inner = random.Random()
        return lambda n: inner.random()

    async def awaited(n):
        return rng.random()

    def reseed(generator, n):
        generator.seed(n)

    def with_state(n):
        modern.bit_generator.state = numpy.random.PCG64(n).state
        return modern.random()

    def initialize():
        own.seed(os.getpid())

    WRONG = dict(
        rng=lambda n: helper(),
        modern=lambda n: modern.normal(),
        legacy=lambda n: numpy.random.seed(options.seed) or legacy.rand(),
        draw=lambda n: draw(),
        inner=closure(),
        awaited=awaited,
        simulation=lambda n: simulation.step(),
        seeded=draws.from_seeded,
        unrelated=unrelated,
        method=Walk(1).__call__,
        object=Walk(1),
    )
    RIGHT = dict(
        seeds=lambda n: rng.seed(n) or rng.random(),
        reseeds=lambda n: reseed(rng, n) or rng.random(),
        with_state=with_state,
        aliased=aliased,
        reseeding=Reseeding(1).run,
        unused=lambda n: rng and n,
        shared=lambda n: shared() + numpy.random.rand(),
        one_each=lambda n: one_each[n].random(),
        argument=functools.partial(lambda generator, n: generator.random() + n, rng),
        unseeded=draws.from_unseeded,
        initialized=lambda n: own.random(),
    )

    def with_map(function):
        return gleaner.map(function, range(3), parallelism=1, initializer=initialize)

    with gleaner.Executor(1, initializer=initialize) as pool:
        run = with_map if sys.argv[1] == "map" else lambda it: pool.map(it, range(3))
        for name, function in (WRONG | RIGHT).items():
            try:
                outcome = len(set(run(function)))
            except gleaner.GleanerError as error:
                outcome = "failed" if "without seeding it" in str(error) else error
            if outcome != ("failed" if name in WRONG else 3):
                print(name, outcome)
        assert len({pool.submit(Walk(n), 0).result() for n in range(3)}) == 3
"""


@pytest.mark.parametrize("api", ["map", "executor"])
def test_only_a_call_that_would_repeat_the_numbers_of_others_fails(api: str, request) -> None:
    if api == "map":
        # Each function needs a run of its own, and the real program takes long to start.
        request.getfixturevalue("stand_in")
    pytest.importorskip("numpy")
    write("draws.py", MODULE)
    assert script(SCRIPT, api) == ""
