// SPDX-License-Identifier: Apache-2.0
// `atomix server` with the counter.
#include <atomix/server_main.hpp>

#include "counter.hpp"

int main(int argc, char** argv) {
  return atomix::server_main(argc, argv, visits::builtin_machines().add<visits::counter>());
}
