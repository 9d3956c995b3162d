# SPDX-License-Identifier: Apache-2.0
"""The steps of tools/package that need no CPack.

  package.py sysroot FOLDER ARCHITECTURE   unpacks the libraries for a cross build
  package.py downloads BUILD OUT           writes the archive and the image; times in them are SOURCE_DATE_EPOCH
"""

from __future__ import annotations

import os
import sys
import tempfile
from pathlib import Path

from bundle import Bundle, cached, compressed, tar_of
from commands import Failed
from debian import make_sysroot
from image import make_image


def write_downloads(build: Path, out: Path) -> None:
    time = int(os.environ["SOURCE_DATE_EPOCH"])
    with tempfile.TemporaryDirectory(prefix="staged-", dir=out) as folder:
        scratch = Path(folder).resolve()
        bundle = Bundle(build, scratch / "archive" / f"atomix-{cached(build, 'CMAKE_PROJECT_VERSION')}")
        stem = f"{bundle.folder.name}-linux-{bundle.architecture}"
        archive = compressed(tar_of(scratch / "archive", time))
        for name, data in ((f"{stem}.tar.gz", archive), (f"{stem}.oci.tar", make_image(bundle, scratch, time))):
            (scratch / name).write_bytes(data)
            (scratch / name).replace(out / name)
            print(f"wrote {out / name}", file=sys.stderr)


def main(arguments: list[str]) -> None:
    match arguments:
        case ["sysroot", folder, architecture]:
            make_sysroot(Path(folder).resolve(), architecture)
        case ["downloads", build, out]:
            write_downloads(Path(build), Path(out))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except (Failed, OSError) as error:
        sys.exit(f"tools/package: {error}")
