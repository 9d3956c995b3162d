// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/workloads/register_calls.hpp"

#include "sim/checker/models/models.hpp"

#include <map>

namespace atomix::checker {

register_calls::register_calls(const history& h) {
  std::map<std::pair<value, value>, value> expected;  // by the key and value of an unknown cas
  for (const operation& op : h.operations) {
    const value key = op.key.value_or(value{});
    const auto* const pair = op.argument.items();
    if (op.f == "read" && op.known == certainty::ok) seen_.emplace(key, op.result);
    if (op.f != "cas" || pair == nullptr || pair->size() != 2) continue;
    if (op.known == certainty::ok && op.result != value{false}) seen_.emplace(key, pair->front());
    if (op.known == certainty::unknown) expected[{key, pair->back()}] = pair->front();
  }
  for (const std::pair<value, value>& read : std::set{seen_}) {
    for (auto cas = expected.extract(read); cas; cas = expected.extract({read.first, cas.mapped()}))
      seen_.emplace(read.first, cas.mapped());
  }
}

absl::StatusOr<operation> register_calls::as_transaction(operation op) const {
  const value key = std::exchange(op.key, std::nullopt).value_or(value{});
  const auto step = [&key](const char* f, const value& v) {
    return value::of({value::word(f), key, v});
  };
  const auto* const pair = op.argument.items();
  if (op.f == "read") {
    op.result = value::of({step("r", op.result)});
  } else if (op.f == "write") {
    const bool confirms = only_confirms(op) || op.result == value{true};
    if (absl::Status s = check_result(op, confirms, "its argument, or nil"); !s.ok()) return s;
    op.result = value::of({step("w", op.argument)});
  } else if (op.f != "cas") {
    return unknown_operation(op, "sequential register", "read, write and cas");
  } else if (pair == nullptr || pair->size() != 2) {
    return wrong_argument(op, "[from to]");
  } else {
    const bool fits = op.result.as<bool>() != nullptr || only_confirms(op);
    if (absl::Status s = check_result(op, fits, "true or false"); !s.ok()) return s;
    if (op.result == value{false}) op.known = certainty::failed;
    if (op.known == certainty::unknown && seen_.contains({key, pair->back()}))
      op.known = certainty::ok;
    op.result = value::of({step("r", pair->front()), step("w", pair->back())});
  }
  // A call that failed may be repeated with the same value.
  op.argument = op.known == certainty::failed ? value{} : op.result;
  return op;
}

}  // namespace atomix::checker
