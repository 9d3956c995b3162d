// SPDX-License-Identifier: Apache-2.0
// A bus: its routes are the consumers that are neither stopped nor denied. They get messages in
// turn, and a sender waits as long as it says.
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/bus/bus.hpp"

#include <algorithm>
#include <list>
#include <map>
#include <set>

namespace atomix::sim {
namespace {

constexpr const char* audited_topic = "topic";
constexpr const char* unanswered_message = "do not answer";

class bus_audit final : public audit_subject {
 public:
  using audit_subject::audit_subject;

  void act(audit_client& client, prng& rng) override {
    const bus mine{client.session(), truth_.name()};
    if (!ports_.contains(client.name())) {
      const std::string& host = scene().context().network.paths().name_of(client.host());
      ports_.emplace(client.name(), mine.open(host + ":0"));
    }
    if (!ports_.at(client.name()).is_ready()) return;
    const auto is_its = [&client](const consumer& each) {
      return &each.by == &client;
    };
    if (const auto own = std::ranges::find_if(consumers_, is_its); own != consumers_.end()) {
      if (rng.chance(1, 3)) consumers_.erase(own);
      return;
    }
    const auto answer = [this, name = client.name()](const std::string& message) {
      if (message == unanswered_message) return unanswered_.get_future();
      return ready_future<std::string>(name);
    };
    consumers_.push_back({client, mine.consume_async(audited_topic, answer)});
    consumers_.back().handle.on_denied(consumers_.back().denied);
  }

  void destroy() override { static_cast<void>(truth_.destroy()); }

  std::string disagreement() override {
    const std::size_t routes = scene().value_of(truth_.routes()).size();
    std::size_t believed = 0;
    for (const consumer& each : consumers_) {
      if (each.is_active()) ++believed;
      const unsigned most = each.by.has_lacked(access_level::write) ? 1 : 0;
      if (std::string found = each.denied.unless(0, most, each.by, "on_denied"); !found.empty())
        return found;
    }
    if (routes == believed) return {};
    return absl::StrCat("the bus has ", routes, " consumers, and its clients have ", believed);
  }

  void end_round(prng& rng) override {
    consumers_.remove_if([](const consumer& each) { return !each.is_active(); });
    if (consumers_.empty()) return expect_error(absl::StatusCode::kNotFound, 0);
    std::set<std::string> answered;
    for (std::size_t i = 0; i < consumers_.size(); ++i)
      answered.insert(scene().value_of(truth_.send(audited_topic, "")));
    for (const consumer& each : consumers_)
      if (!answered.contains(each.by.name())) scene().report("bus", "a consumer misses its turn");
    if (rng.chance(1, 4)) expect_error(absl::StatusCode::kDeadlineExceeded, rng.between(40, 120));
  }

 private:
  struct consumer {
    audit_client& by;
    bus_consumer handle;
    notice_count denied = {};

    [[nodiscard]] bool is_active() const { return !by.is_closed() && denied.value() == 0; }
  };

  /// Only a message that has reached a consumer waits, and has an unknown outcome.
  void expect_error(absl::StatusCode code, std::uint64_t after_ms) {
    const sim_time since = scene().now();
    const std::chrono::milliseconds timeout{after_ms == 0 ? 1'000 : after_ms};
    const absl::Status how =
        scene().finish(truth_.send(audited_topic, unanswered_message, timeout)).status();
    const std::uint64_t took_ms = (scene().now() - since) / millisecond;
    const certainty due = after_ms == 0 ? certainty::not_done : certainty::unknown;
    if (how.code() == code && certainty_of(how) == due && took_ms + 1 >= after_ms
        && took_ms <= after_ms + 30)
      return;
    scene().report(
        "times are kept",
        absl::StrCat(
            "a message ends after ", took_ms, " ms, not ", after_ms, ", with ", how.ToString()));
  }

  const bus truth_{auditor(), shared("bus")};
  const promise<std::string> unanswered_;
  std::map<std::string, future<std::string>> ports_;  // by client
  std::list<consumer> consumers_;
};

}  // namespace

const subject_maker audit_bus = make_subject<bus_audit>;

}  // namespace atomix::sim
