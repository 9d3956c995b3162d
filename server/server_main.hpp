// SPDX-License-Identifier: Apache-2.0
/// \file The whole of `atomix server`, with resource types of your own.
/// As a part of another project, Atomix builds it only with ATOMIX_PROGRAMS=ON.
///
///     int main(int argc, char** argv) {
///       using atomix::resources::builtin_machines;
///       return atomix::server_main(argc, argv, builtin_machines().add<quota>());
///     }
#pragma once

#include "resources/host/machine_registry.hpp"

namespace atomix {

/// Runs a member until SIGTERM or SIGINT, with the options, TLS, metrics, probes, dashboard and
/// etcd API of `atomix server`. A first argument `server` is skipped, so the program can take the
/// place of `atomix` in a unit or chart.
///
/// Call it from `main`, once, before the process has threads: it takes over signals and standard
/// error. Returns the exit code: 0 after a stop, 1 after a failure, 2 if a restart cannot help.
[[nodiscard]] int server_main(int argc, char** argv, resources::machine_registry machines);

}  // namespace atomix
