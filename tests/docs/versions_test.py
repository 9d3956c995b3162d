# SPDX-License-Identifier: Apache-2.0
"""The version rises whenever a format or a feature is added: compares the table of docs/operate/versions.md with the sources."""

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
REMEDY = "raise the version in actors/base/version.hpp, and add its row to docs/operate/versions.md"


def found(pattern, files):
    """The matches in all files with that name, which may have wildcards."""
    return [match for path in ROOT.glob(files) for match in re.findall(pattern, path.read_text(encoding="utf-8"), re.M)]


ROWS = [[cell.strip() for cell in row.split("|")] for row in found(r"^\|( \d+\.\d+\.\d+ \|.*)\|$", "docs/operate/versions.md")]
VERSIONS, DATA_FORMATS, WIRE_FORMATS, FEATURES, TYPES = zip(*ROWS)
(VERSION,) = found(r' version = "(.*)"', "actors/base/version.hpp")


def names_in(column):
    return re.findall(r"`([^`]+)`", " ".join(column))


class Versions(unittest.TestCase):
    def test_the_last_row_is_this_version(self):
        self.assertEqual(VERSIONS[-1], VERSION, REMEDY)

    def test_the_macros_agree(self):
        self.assertEqual(".".join(found(r"^#define ATOMIX_VERSION_[A-Z]+ (\d+)$", "actors/base/version.hpp")), VERSION)

    def test_versions_rise(self):
        numbers = [tuple(map(int, version.split("."))) for version in VERSIONS]
        self.assertEqual(numbers, sorted(set(numbers)))

    def test_formats(self):
        self.assertEqual(found(r" newest_format = (\d+)", "raft/storage/**/*.hpp"), [DATA_FORMATS[-1]], REMEDY)
        self.assertEqual(found(r" wire_version = (\d+)", "net/**/*.hpp"), [WIRE_FORMATS[-1]], REMEDY)

    def test_features(self):
        features = found(r' feature_\w+ =\s+"(.*)"', "actors/**/*.hpp")
        (of_protocol,) = found(r" protocol_features\{([^}]*)\}", "actors/rules/features.cpp")
        features += re.findall(r'"(.*)"', of_protocol)
        for name in (*names_in(TYPES), "$access"):
            for newest in found(r"static constexpr \w+ version = (\d+);", f"resources/{name.lstrip('$')}/machine.hpp"):
                features += [f"version {number} of {name}" for number in range(1, int(newest) + 1)]
        self.assertCountEqual(features, names_in(FEATURES), REMEDY)

    def test_resource_types(self):
        self.assertCountEqual(found(r"(\w+)::machine[,>]", "resources/catalog.hpp"), names_in(TYPES), REMEDY)

    def test_documents_show_this_version(self):
        self.assertEqual(found(r"^\| status \| version ([\d.]+\d)", "README.md"), [VERSION])
        self.assertEqual(set(found(r'"version":"([^"]*)"', "docs/**/*.md")), {VERSION})


if __name__ == "__main__":
    unittest.main()
