"""Installs incumbent.py as a package, because only a package can carry `py.typed` (PEP 561)."""

from pathlib import Path

from setuptools import setup
from setuptools.command.build_py import build_py


class BuildAsPackage(build_py):
    def run(self) -> None:
        package = Path(self.build_lib, "incumbent")
        package.mkdir(parents=True, exist_ok=True)
        self.copy_file("incumbent.py", str(package / "__init__.py"))
        (package / "py.typed").touch()


setup(cmdclass={"build_py": BuildAsPackage})
