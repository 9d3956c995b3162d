// SPDX-License-Identifier: Apache-2.0
// `atomix init`.
#include "actors/client.hpp"
#include "actors/config/quantities.hpp"

#include <chrono>
#include <memory>

#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::init_command {
namespace {

int create_cluster(const call_arguments& a) {
  const auto outcome = init_cluster(split_list(a.servers), a.timeout, a.tls, a.cluster);
  if (!outcome.ok()) return fail(outcome.status());
  // Commands that run at the same time create one cluster together, so none claims it.
  say(*outcome == init_outcome::created ? "The members were empty, and are a new cluster now."
                                        : "The cluster exists already. Nothing was changed.");
  return show(a, absl::OkStatus());
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& verb = *app.add_subcommand(
      "init",
      "Create a new cluster, once all its members run with empty data directories.\n"
      "It changes nothing in an existing cluster, and may be repeated");
  const auto a = std::make_shared<call_arguments>();
  a->timeout = std::chrono::seconds{10};
  add_request_options(verb, *a, "Give up if the cluster has no leader after this long");
  on_request(verb, a, exit_code, create_cluster);
}

}  // namespace atomix::tools::init_command
