// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/models/models.hpp"
#include "sim/checker/workloads/workloads.hpp"

#include <absl/numeric/int128.h>

#include <cstdint>
#include <iterator>
#include <map>
#include <sstream>

namespace atomix::checker {
namespace {

/// Sums of amounts, by the position from which each counts.
class running_sum {
 public:
  void add(std::size_t position, std::int64_t amount) { sums_[position] += amount; }
  /// Call this once, after all `add`.
  void accumulate() {
    absl::int128 sum = 0;
    for (auto& [position, amount] : sums_)
      amount = sum += amount;
  }
  [[nodiscard]] absl::int128 before(std::size_t position) const {
    const auto later = sums_.lower_bound(position);
    return later == sums_.begin() ? 0 : std::prev(later)->second;
  }

 private:
  std::map<std::size_t, absl::int128> sums_;
};

/// The adds of one sign.
struct signed_adds {
  running_sum begun;
  running_sum acknowledged;
};

absl::Status note_call(const operation& op, signed_adds& up, signed_adds& down) {
  if (op.f == "read")
    return check_result(op, op.result.as<std::int64_t>() != nullptr, "an integer");
  if (op.f != "add") return unknown_operation(op, "counter-bounds", "add and read");
  const std::int64_t* const amount = op.argument.as<std::int64_t>();
  if (amount == nullptr) return wrong_argument(op, "an integer");
  signed_adds& side = *amount < 0 ? down : up;
  if (op.known != certainty::failed) side.begun.add(op.call, *amount);
  if (op.known == certainty::ok) side.acknowledged.add(op.ret, *amount);
  return check_result(op, only_confirms(op) || op.result == value{true}, "its amount, or nil");
}

}  // namespace

absl::Status check_counter_bounds(const part& p, anomaly_report& report) {
  signed_adds up;
  signed_adds down;
  for (std::size_t i = 0; i < p.size(); ++i)
    if (absl::Status s = note_call(p.at(i), up, down); !s.ok()) return at_operation(p.at(i), s);
  for (running_sum* const each : {&up.begun, &up.acknowledged, &down.begun, &down.acknowledged})
    each->accumulate();
  for (std::size_t i = 0; i < p.size(); ++i) {
    const operation& op = p.at(i);
    if (op.f != "read" || op.known != certainty::ok) continue;
    const absl::int128 least = up.acknowledged.before(op.call) + down.begun.before(op.ret);
    const absl::int128 most = up.begun.before(op.ret) + down.acknowledged.before(op.call);
    const std::int64_t read = *op.result.as<std::int64_t>();
    if (least <= read && read <= most) continue;
    report.add(read < least ? "read-too-low" : "read-too-high", [&] {
      std::ostringstream sentence;
      sentence << "The " << describe(op) << " is outside its bounds: the adds allow " << least
               << " to " << most << ".";
      return anomaly{{}, {sentence.str()}, {{p.numbers[i]}}};
    });
  }
  return absl::OkStatus();
}

}  // namespace atomix::checker
