// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/cluster/experiment_system.hpp"

#include "sim/testing/cluster/call_sessions.hpp"
#include "sim/testing/cluster/user_program.hpp"
#include "sim/testing/node_subject.hpp"
#include "sim/testing/node_system.hpp"

#include <absl/strings/str_cat.h>

#include <optional>
#include <string_view>
#include <utility>

namespace atomix::testing {
namespace {

// The last look is taken by a client's first program, so there must be one.
experiment with_a_program(experiment what) {
  if (!what.programs().empty() || (what.processes().empty() && what.roles().empty())) return what;
  const std::string name =
      what.processes().empty() ? what.roles().front().name : what.processes().front().name;
  what.callbacks(name, [](client&, const auto& done) { done(); });
  return what;
}

class cluster_subject final : public node_subject, public sim::client_programs {
 public:
  using node_subject::node_subject;

  resources::machine_registry machines() override { return tested().machines(on_broken()); }
  resources::machine_registry older_machines() override {
    return tested().older_machines(on_broken());
  }

  [[nodiscard]] sim::more_words words() const override {
    return [this](const resource_name& resource, bool is_query, std::string_view operation)
               -> std::optional<sim::described_call> {
      told_operation told = tested().tell(resource.type, is_query, operation);
      if (told.f.empty()) return std::nullopt;
      return sim::described_call{
          resource.name, {}, std::move(told.f), std::move(told.value), std::move(told.read_reply)};
    };
  }

  std::unique_ptr<sim::program> make_program(
      std::size_t position, sim::program_parts parts, sim::client_holdings&) override {
    return std::make_unique<user_program>(
        std::move(parts), tested().programs()[position], tested().look(), calls(), *this);
  }

  void see_calls(const sim::client_history& book) override {
    for (const sim::recorded_call& call : book.calls()) {
      ++sums().calls;
      if (call.ok()) ++sums().acknowledged;
      if (call.returned && call.outcome == certainty::not_done) ++sums().failed;
      if (!call.returned || call.outcome == certainty::unknown) ++sums().unknown;
    }
    find_sessions_by([&book](object_history& of, const auto& own, std::string_view type) {
      add_sessions(of, own, book, type);
    });
  }

 private:
  [[nodiscard]] claim_listener on_broken() const {
    return [&f = found()](const std::string& claim, index_t index) {
      const sim::world& w = f.where();
      f.add(
          claim,
          absl::StrCat("does not hold after everything up to index ", index.value()),
          w.running().is_none() ? "the log, replayed" : w.name_of(w.running()));
    };
  }
};

}  // namespace

std::shared_ptr<const sim::cluster_description> describe_cluster(
    const experiment_maker& make, const std::shared_ptr<tally>& sums) {
  const auto made = std::make_shared<sim::cluster_description>();
  const experiment once = make();
  describe_experiment(once, *made);
  made->has_calls = !once.programs().empty() || once.roles().empty();
  for (const experiment::named_process& each : once.processes())
    (each.embeds_replica ? made->embeds_replicas : made->has_processes) = true;
  made->has_versions = once.has_versions();
  made->has_upgrade = once.has_upgrade();
  made->make_programs = [make, sums](sim::findings& f) -> std::unique_ptr<sim::client_programs> {
    return std::make_unique<cluster_subject>(with_a_program(make()), f, sums);
  };
  return made;
}

tested_system system_of(const experiment_maker& make) {
  tested_system system = system_of_nodes(make);
  if (system.about->has_cluster) system.about = describe_cluster(make, system.sums);
  return system;
}

}  // namespace atomix::testing
