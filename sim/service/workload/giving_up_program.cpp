// SPDX-License-Identifier: Apache-2.0
// Calls that are given up at any step. A poll or a take must leave its element to the others,
// unless its session ends meanwhile. The history shows whether a withdrawn command or its
// substitute counts.
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/workload/library_programs.hpp"

#include "resources/counter/counter.hpp"
#include "resources/counter/machine.hpp"
#include "resources/queue/queue.hpp"

#include <absl/strings/str_cat.h>

#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

/// What all clients know of the elements of the queue.
struct element_ledger {
  std::set<std::string> offered;
  std::set<std::string> received;
  std::size_t may_be_lost = 0;  // one for each removal that its session has not outlived
};

std::string addition_of(std::int64_t delta) {
  resources::counter::proto::Add op;
  op.set_delta(delta);
  return resources::encode_op<resources::counter::machine::commands>(op);
}

class giving_up_program final : public library_program {
 public:
  using library_program::library_program;

  [[nodiscard]] std::string_view name() const override { return "giving-up"; }

 protected:
  void operate() override {
    prng& rng = parts().rng;
    has_called_ = true;
    // From less than a message to an outage.
    const sim_duration timeout = (20 * microsecond) << rng.below(16);
    const std::uint64_t kind = rng.below(8);
    if (kind == 0) return add_and_withdraw(timeout);
    if (kind < 4) return offer();
    const std::chrono::milliseconds wait{rng.below(400)};
    const auto removal = rng.chance(1, 2) ? elements().poll() : elements().take(wait);
    if (removal.is_ready()) return finish_with(removal);  // it was refused, and never sent
    await_removal(removal);
    if (kind > 4) after(timeout, [removal] { removal.cancel(); });
  }

  void session_changed(session_state state) override {
    if (state != session_state::expired && state != session_state::closed) return;
    ++sessions_;
    for (; !unsettled_.empty(); unsettled_.pop_back())
      excuse_loss();
  }

  void read_outcome() override {
    if (!has_called_) return finish_at_once();
    began();
    elements().elements({}, 0, consistency::atomic).then([this](const auto& left) {
      finished(left.ok() ? compare(*left) : left.status());
    });
  }

 private:
  /// An element is back after the reply to its removal, its acceptance and its return.
  static constexpr std::uint64_t round_trips_to_settle = 4;

  [[nodiscard]] queue<std::string> elements() const { return {session(), "given up"}; }

  void offer() {
    const std::string element = absl::StrCat(parts().client, " ", ++offers_);
    began();
    elements().offer(element).then([this, element](const absl::Status& how) {
      if (how.ok()) on_offered(element);
      finished(how);
    });
  }

  void on_offered(const std::string& element) {
    ledger_.offered.insert(element);
    ++round_trips_;
    while (!unsettled_.empty() && unsettled_.front() + round_trips_to_settle <= round_trips_) {
      unsettled_.erase(unsettled_.begin());
      count_checked(conditional::given_up_removal);
    }
  }

  void await_removal(const future<std::optional<std::string>>& removal) {
    began();
    removal.then(
        [this, session = sessions_](const absl::StatusOr<std::optional<std::string>>& got) {
          const std::optional<std::string> element = got.value_or(std::nullopt);
          if (element && !ledger_.received.insert(*element).second)
            report("elements are kept", "the element \"" + *element + "\" was received twice");
          if (!got.ok()) note_unsettled(session);
          // In an outage, the handle itself gives up a `take` some time after its timeout.
          const bool is_given_up =
              absl::IsCancelled(got.status()) || absl::IsDeadlineExceeded(got.status());
          finished(is_given_up ? absl::OkStatus() : got.status());
        });
  }

  void note_unsettled(std::uint64_t session) {
    if (session != sessions_ || has_no_session()) return excuse_loss();
    unsettled_.push_back(round_trips_);
  }

  void excuse_loss() {
    ++ledger_.may_be_lost;
    count_exempt(conditional::given_up_removal);
  }

  // An element may still be on its way back, so the read is repeated until the run's limit.
  [[nodiscard]] absl::Status compare(const std::vector<queued<std::string>>& left) const {
    std::set<std::string> missing = ledger_.offered;
    std::erase_if(
        missing, [this](const std::string& each) { return ledger_.received.contains(each); });
    for (const queued<std::string>& each : left) {
      if (ledger_.received.contains(each.element)) {
        return absl::UnavailableError(
            "the element \"" + each.element + "\" was received, and is still in the queue");
      }
      missing.erase(each.element);
    }
    if (missing.size() <= ledger_.may_be_lost) return absl::OkStatus();
    return absl::UnavailableError(
        absl::StrCat(
            missing.size(),
            " elements are lost, such as \"",
            *missing.begin(),
            "\"; ended sessions explain ",
            ledger_.may_be_lost));
  }

  void add_and_withdraw(sim_duration timeout) {
    static const std::string nothing = addition_of(0);
    const auto is_withdrawn = std::make_shared<bool>(false);
    after(timeout, [is_withdrawn] { *is_withdrawn = true; });
    began();
    session()->withdrawable_command(
        {"withdrawn", std::string{counter::type_name}},
        addition_of(1),
        [this](const absl::StatusOr<atomix::outcome>& reply) { finished(reply.status()); },
        {[is_withdrawn] { return *is_withdrawn; }, nothing});
  }

  element_ledger& ledger_ = holdings().shared<element_ledger>("given up");
  bool has_called_ = false;
  std::uint64_t offers_ = 0;
  std::uint64_t round_trips_ = 0;
  std::uint64_t sessions_ = 0;            // that have ended
  std::vector<std::uint64_t> unsettled_;  // `round_trips_` when each removal was given up
};

}  // namespace

std::unique_ptr<program> make_giving_up_program(program_parts parts, client_holdings& holdings) {
  return std::make_unique<giving_up_program>(std::move(parts), holdings);
}

}  // namespace atomix::sim
