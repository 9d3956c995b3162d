// SPDX-License-Identifier: Apache-2.0
/// \file Options that several commands share.
#pragma once

#include "command_line/output.hpp"
#include "command_line/text_checks.hpp"
#include "command_line/unit_options.hpp"
#include "server/shared_options.hpp"

#include "resources/handle/consistency.hpp"

#include <CLI/CLI.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "tools/cli/call.hpp"
#include "tools/cli/follow.hpp"

namespace atomix::tools {

/// Adds `-o table|json`.
void add_output(CLI::App& app, output_format& into);
/// Adds `--no-header`, for commands that print lists. Requires: `-o` was added before.
void add_no_header(CLI::App& app, output_format& into);
/// Adds `--connect HOST:PORT,...` (or ATOMIX_CONNECT), whose addresses are checked, and the options
/// of `add_tls`.
void add_connect(CLI::App& app, call_arguments& into);
/// Adds `--cluster-name`, also from ATOMIX_CLUSTER_NAME.
void add_cluster_name(CLI::App& app, call_arguments& into);
/// Adds the options of `add_connect`, and `--timeout`, `-o` and `--cluster-name`.
void add_request_options(
    CLI::App& app,
    call_arguments& into,
    const std::string& timeout_help = "Give up after this long without an answer");
/// Adds `--consistency atomic|sequential|local`.
void add_consistency(CLI::App& app, consistency& into);
/// Adds `--ttl DURATION`.
void add_ttl(CLI::App& app, std::chrono::milliseconds& into);

/// Adds `--count N` and `--resume`, for verbs that print changes as they come.
void add_follow(CLI::App& app, follow_arguments& into);

/// Adds a command that only has sub-commands.
CLI::App& add_noun(CLI::App& app, const std::string& name, const std::string& description);
/// Adds a verb that queries the cluster. It takes all of `call_arguments` but the resource name.
CLI::App& add_question(
    CLI::App& noun, const std::string& name, const std::string& description, call_arguments& a);
/// Adds a verb of a resource. It takes all of `call_arguments`, including the resource name.
CLI::App& add_verb(
    CLI::App& noun, const std::string& name, const std::string& description, call_arguments& a);

/// Runs `body` with a session when `verb` is called. `arguments` lives as long as `verb`.
template <class Arguments>
void on_call(
    CLI::App& verb,
    const std::shared_ptr<Arguments>& arguments,
    int& exit_code,
    std::function<int(const client&, const Arguments&)> body) {
  verb.callback([arguments, &exit_code, body = std::move(body)] {
    exit_code = with_client(*arguments, [&](const client& c) { return body(c, *arguments); });
  });
}

/// Like `on_call`, for a verb that needs no session.
template <class Arguments, class Body>
void on_request(
    CLI::App& verb, const std::shared_ptr<Arguments>& arguments, int& exit_code, Body body) {
  verb.callback([arguments, &exit_code, body] {
    exit_code = with_tls_files(*arguments, [&] { return body(*arguments); });
  });
}

}  // namespace atomix::tools
