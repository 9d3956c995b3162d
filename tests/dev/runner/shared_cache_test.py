# SPDX-License-Identifier: Apache-2.0
"""The compiler's input does not depend on where the checkout is, so that all checkouts share their entries in ccache.

ATOMIX_BUILD names a finished build.
"""

import json
import os
import re
import shlex
import unittest
from pathlib import Path

BUILD = Path(os.environ["ATOMIX_BUILD"])
ROOT = (BUILD / "tests/source_directory.txt").read_text(encoding="utf-8").removesuffix("\n")
COMMANDS = json.loads((BUILD / "compile_commands.json").read_text(encoding="utf-8"))
# ccache makes these paths relative. It leaves a path in any other argument, such as a definition, as it is.
REWRITTEN = re.compile(rf"(-I)?{re.escape(ROOT)}(/|$)")


class SharedCache(unittest.TestCase):
    def test_no_argument_holds_the_path_of_the_checkout(self):
        arguments = {argument for entry in COMMANDS for argument in shlex.split(entry["command"])}
        self.assertEqual([each for each in arguments if f"{ROOT}/" in f"{each}/".replace('"', "/") and not REWRITTEN.match(each)], [])

    def test_no_generated_source_holds_it(self):
        generated = [path for entry in COMMANDS if (path := Path(entry["file"])).is_relative_to(BUILD) and path.exists()]
        self.assertGreater(len(generated), 50)
        self.assertEqual([path for path in generated if f'"{ROOT}/' in path.read_text(encoding="utf-8")], [])


if __name__ == "__main__":
    unittest.main()
