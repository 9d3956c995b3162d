// SPDX-License-Identifier: Apache-2.0
/// \file Options of the server that the commands of clients and operators have too.
#pragma once

#include "net/tls_options.hpp"

#include "raft/base/member_kind.hpp"

#include <CLI/CLI.hpp>

#include <string>

namespace atomix::server {

/// Adds `--tls-cert` and the others, also from ATOMIX_TLS_CERT and so on.
void add_tls(CLI::App& app, tls_options& into);
/// Adds an option that takes `active`, `passive` or `reserve`.
CLI::Option* add_kind(CLI::App& app, const std::string& name, member_kind& into);

}  // namespace atomix::server
