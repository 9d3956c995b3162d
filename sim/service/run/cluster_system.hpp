// SPDX-License-Identifier: Apache-2.0
/// \file Our cluster as a system under test, with the programs of the catalog or with a user's.
#pragma once

#include "sim/run/run.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"
#include "sim/service/workload/client_programs.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

namespace atomix::sim {

struct catalog_options {
  std::optional<run_focus> focus = run_focus::none;  ///< empty: chosen at random
  /// The checker's models also judge the calls of each seed that is a multiple of this; 0: of none.
  /// They find independently what the log order and the specifications find, and cost a tenth of a
  /// run.
  std::uint64_t models_every = 1;
  /// If false, only a client's event loop notices its deadlines. This is for tests of the checks.
  bool clients_have_timers = true;
};

struct cluster_description final : system_description {
  std::function<std::unique_ptr<client_programs>(findings&)> make_programs;
  catalog_options checks;
  bool has_versions = false;     ///< a user's type has a version above 0
  bool has_upgrade = false;      ///< all runs upgrade a user's type
  bool embeds_replicas = false;  ///< users' processes run on the replicas' hosts
  bool has_calls = true;  ///< false: `programs` only holds a name, and nothing needs to call it
  std::size_t added = 0;  ///< number of trailing `programs` that only some runs have

  [[nodiscard]] std::unique_ptr<system_under_test> begin(findings& found) const override;
  [[nodiscard]] scenario blank() const override;
  [[nodiscard]] scenario draw(const run_options& options) const override;
};

/// Describes the cluster with the programs that the catalog has now.
[[nodiscard]] std::shared_ptr<cluster_description> describe_catalog(
    const catalog_options& how = {});
/// Returns the default options for a run of that.
[[nodiscard]] run_options catalog_run(const catalog_options& how = {});

}  // namespace atomix::sim
