# SPDX-License-Identifier: Apache-2.0
"""Runs mistakes_test.py of an earlier release, which must be on PYTHONPATH, with a deletion that outlasts a running server.

That test deletes the directory of a server. If the server adds a file meanwhile, `shutil.rmtree` fails before the test has checked anything.
"""

import errno
import importlib
import shutil
import unittest
from pathlib import Path
from types import SimpleNamespace

ATTEMPTS = 10


def delete(directory: Path, ignore_errors: bool = False) -> None:
    for attempt in range(1, ATTEMPTS + 1):
        try:
            shutil.rmtree(directory, ignore_errors)
            return
        except OSError as error:
            if error.errno != errno.ENOTEMPTY or attempt == ATTEMPTS:
                raise


def main() -> None:
    test = importlib.import_module("mistakes_test")
    setattr(test, "shutil", SimpleNamespace(**{**vars(shutil), "rmtree": delete}))
    unittest.main(test)


if __name__ == "__main__":
    main()
