# SPDX-License-Identifier: Apache-2.0
"""Writes the API reference, and fails if a public name has no comment.

Usage, from the root of the sources: build.py FOLDER, where FOLDER has the Doxyfile and gets the pages.
"""

import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree


def has_comment(element: ElementTree.Element) -> bool:
    return any(element.find(f"{part}/para") is not None for part in ("briefdescription", "detaileddescription"))


def unreported_names(xml: Path) -> Iterator[str]:
    """Enumerators, concepts and empty classes without a comment: Doxygen 1.9.4 does not warn about them."""
    for path in xml.glob("*.xml"):
        root = ElementTree.parse(path).getroot()
        names = [(each, each) for each in root.iterfind("compounddef")
                 if each.get("kind") in ("concept", "class", "struct") and each.get("prot") != "private"]
        names += [(value, enum) for enum in root.iterfind(".//memberdef[@prot!='private']") for value in enum.iterfind("enumvalue")]
        for element, owner in names:
            if not has_comment(element):
                place = owner.findall("location")[0]
                name = element.findtext("name") or element.findtext("compoundname")
                yield f"{place.get('file')}:{place.get('line')}: error: {name} is not documented."


def main(folder: Path) -> int:
    if not shutil.which("doxygen"):
        sys.exit("doxygen is missing: run tools/setup")
    for old in ("html", "xml"):
        shutil.rmtree(folder / old, ignore_errors=True)
    code = subprocess.call(["doxygen", folder / "Doxyfile"])
    errors = sorted(set(unreported_names(folder / "xml")))
    for error in errors:
        print(error, file=sys.stderr)
    if code or errors:
        return 1
    print(f"Open {folder}/html/index.html")
    return 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
