// SPDX-License-Identifier: Apache-2.0
// Links atomix::testing, but runs no experiment. See linking_cases.py.
#include <atomix/client.hpp>

int main(int argc, char** argv) {
  return argc > 1 && !atomix::client::connect(argv[1]).ok() ? 1 : 0;
}
