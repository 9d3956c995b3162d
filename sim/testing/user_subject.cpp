// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/user_subject.hpp"

#include "sim/testing/call_book.hpp"
#include "sim/testing/user_program.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <optional>
#include <string_view>
#include <utility>

namespace atomix::testing {
namespace {

// The last look is taken by a client's first program, so there must be one.
experiment with_a_program(experiment what) {
  if (what.programs().empty() && !what.processes().empty())
    what.callbacks(what.processes().front().name, [](client&, const auto& done) { done(); });
  return what;
}

class user_subject final : public sim::system_under_test {
 public:
  user_subject(experiment what, sim::findings& f, std::shared_ptr<tally> sums)
      : experiment_(std::move(what)), found_(f), calls_(f), sums_(std::move(sums)) {}

  resources::machine_registry machines() override { return experiment_.machines(on_broken()); }
  resources::machine_registry older_machines() override {
    return experiment_.older_machines(on_broken());
  }

  [[nodiscard]] sim::more_words words() const override {
    return [this](const resource_name& resource, bool is_query, std::string_view operation)
               -> std::optional<sim::described_call> {
      told_operation told = experiment_.tell(resource.type, is_query, operation);
      if (told.f.empty()) return std::nullopt;
      return sim::described_call{resource.name, {}, std::move(told.f), std::move(told.argument)};
    };
  }

  std::unique_ptr<sim::program> make_program(
      std::size_t position, sim::program_parts parts, sim::client_holdings&) override {
    return std::make_unique<user_program>(
        std::move(parts), experiment_.programs()[position], experiment_.look(), calls_);
  }

  [[nodiscard]] std::vector<sim::process_program> processes() const override {
    std::vector<sim::process_program> all;
    for (const auto& [name, main, embeds_replica] : experiment_.processes())
      all.push_back({name, main, embeds_replica});
    return all;
  }

  void on_log(const std::string& machine, const std::string& line) override {
    for (const claim_on<log_line>& each : experiment_.log_claims()) {
      bool holds = false;
      resources::run_callback({"A log invariant"}, [&] { holds = each.holds({machine, line}); });
      if (!holds) found_.add(each.claim, "does not hold at the line: " + visible(line), machine);
    }
  }

  void judge(const sim::history& book) override {
    for (const sim::recorded_call& call : book.calls()) {
      ++sums_->calls;
      if (call.ok()) ++sums_->acknowledged;
      if (call.returned && call.outcome == certainty::not_done) ++sums_->failed;
      if (!call.returned || call.outcome == certainty::unknown) ++sums_->unknown;
    }
    if (found_.empty()) calls_.judge(experiment_.models());
  }

 private:
  [[nodiscard]] claim_listener on_broken() const {
    return [&f = found_](const std::string& claim, index_t index) {
      const sim::world& w = f.where();
      f.add(
          claim,
          absl::StrCat("does not hold after everything up to index ", index.value()),
          w.running().is_none() ? "the log, replayed" : w.name_of(w.running()));
    };
  }

  experiment experiment_;
  sim::findings& found_;
  call_book calls_;
  std::shared_ptr<tally> sums_;
};

}  // namespace

std::shared_ptr<const sim::topic> topic_of(
    const experiment_maker& make, const std::shared_ptr<tally>& sums) {
  const auto made = std::make_shared<sim::topic>();
  const experiment once = with_a_program(make());
  for (const experiment::named_program& each : once.programs())
    made->programs.push_back(each.name);
  for (const experiment::named_process& each : once.processes())
    (each.embeds_replica ? made->embeds_replicas : made->has_processes) = true;
  made->has_versions = once.has_versions();
  made->has_upgrade = once.has_upgrade();
  made->begin = [make, sums](sim::findings& f) -> std::unique_ptr<sim::system_under_test> {
    return std::make_unique<user_subject>(with_a_program(make()), f, sums);
  };
  return made;
}

}  // namespace atomix::testing
