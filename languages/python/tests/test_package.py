"""The package and the generated file offer the same names."""

import pickle
import runpy
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import incumbent

ROOT = Path(__file__).resolve().parent.parent


class PackageTest(unittest.TestCase):
    def test_generated_file_is_current(self) -> None:
        expected = runpy.run_path(str(ROOT / "bundle.py"))["bundle"]()
        is_current = (ROOT / "incumbent.py").read_text("utf-8") == expected
        self.assertTrue(is_current, "incumbent.py is outdated. Run `python3 bundle.py`.")

    def test_generator_rejects_a_name_that_two_modules_define(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            Path(directory, "a.py").write_text("def _same(): pass")
            Path(directory, "b.py").write_text("_same = 1")
            with self.assertRaisesRegex(SystemExit, "_same"):
                runpy.run_path(str(ROOT / "bundle.py"))["bundle"](Path(directory))

    def test_generated_file_works_under_another_name(self) -> None:
        script = "import pickle, copied; print(pickle.loads(pickle.dumps(copied.FakeRun))().job)"
        with tempfile.TemporaryDirectory() as directory:
            shutil.copy(ROOT / "incumbent.py", Path(directory, "copied.py"))
            output = subprocess.check_output([sys.executable, "-c", script], cwd=directory)
        self.assertEqual(output.strip(), b"job")

    def test_pickles_name_no_private_module(self) -> None:
        for name in incumbent.__all__:
            expected = f"cincumbent\n{name}\n".encode()
            self.assertIn(expected, pickle.dumps(getattr(incumbent, name), 0))

    def test_errors_survive_pickling(self) -> None:
        error = pickle.loads(pickle.dumps(incumbent.AgentError(503, "down")))
        self.assertEqual((error.status, str(error), error.is_temporary), (503, "down", True))
        stopped = pickle.loads(pickle.dumps(incumbent.StoppedError("stop")))
        self.assertIsInstance(stopped, incumbent.StoppedError)
