// SPDX-License-Identifier: Apache-2.0
// The workload whose keys are logs, with appends, and reads from a position.
#include "sim/checker/workloads/log_read.hpp"
#include "sim/guest/workloads/workload.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

using checker::log_read;

class log_calls final : public workload {
 public:
  using workload::workload;

  // A node mostly follows each log. Now and then it reads older records again.
  guest_call draw(prng& rng, std::size_t node) override {
    const std::string key = draw_key(rng);
    if (rng.chance(3, 5)) return {"append", key, fresh_value()};
    const std::vector<std::int64_t>& known = acknowledged_[key];
    if (known.empty() || rng.chance(3, 4)) return {"read", key, next_[{node, key}]};
    return {"read", key, known[rng.below(known.size())]};
  }

  std::optional<guest_call> last_call(std::size_t node) override {
    std::optional<guest_call> call = workload::last_call(node);
    if (call) call->argument = last_reads_[node].next;
    return call;
  }

  answer on_ok(std::size_t node, const guest_call& call, const value& told) override {
    if (call.f == "append") {
      const std::optional<std::int64_t> position = checker::position_in(told);
      if (position) acknowledged_[call.key].push_back(*position);
      return accept_if(position.has_value(), told, "the position of the record, an integer from 0");
    }
    const std::optional<log_read> read = log_read::of(told);
    if (read && !read->finds_end()) {
      std::int64_t& next = next_[{node, call.key}];
      next = std::max(next, read->last_position() + 1);
    }
    return accept_if(
        read.has_value(), told, R"(a list of [position, record], or {"compacted": position})");
  }

  // A replica may lag, so a log that seems too short is read a few more times.
  absl::Status on_last_result(std::size_t node, const std::optional<value>& result) override {
    constexpr int retries_max = 20;
    last_reads& own = last_reads_[node];
    const log_read read = log_read::of(result.value()).value();
    if (!read.finds_end() && read.last_position() >= own.next) {
      own.next = read.last_position() + 1;
      return absl::OkStatus();
    }
    const auto is_ahead = [&own](std::int64_t position) {
      return position >= own.next;
    };
    if (std::ranges::any_of(acknowledged_[key_name(last_calls_done(node))], is_ahead)
        && own.retries++ < retries_max)
      return absl::UnavailableError("still finds the end of the log before an acknowledged record");
    own.next = 0;
    return workload::on_last_result(node, result);
  }

 private:
  struct last_reads {
    std::int64_t next = 0;  // the position in the present key
    int retries = 0;        // for all keys
  };

  std::map<std::string, std::vector<std::int64_t>> acknowledged_;     // positions, by key
  std::map<std::pair<std::size_t, std::string>, std::int64_t> next_;  // by node and key
  std::map<std::size_t, last_reads> last_reads_;                      // by node
};

}  // namespace

std::unique_ptr<workload> make_log_workload(std::size_t keys) {
  return std::make_unique<log_calls>(keys);
}

}  // namespace atomix::guest
