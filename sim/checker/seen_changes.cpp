// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/seen_changes.hpp"

#include "sim/checker/check.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/transactions/transaction_history.hpp"

#include <algorithm>
#include <map>
#include <optional>

namespace atomix::checker {
namespace {

constexpr const char* no_success = "No operation succeeded, so there is nothing to judge.";
constexpr const char* no_read =
    "No read succeeded, so there is nothing to judge. End the test with a read that succeeds.";
constexpr const char* no_change =
    "No call that writes succeeded, so there is nothing to judge. Find out why they fail.";
constexpr const char* no_read_of_change =
    "No read shows what became of a write, so there is nothing to judge. End the test with a read "
    "of what it has written.";

/// What an operation adds to a proof. It may be both, or neither.
struct call_role {
  bool changes = false;  ///< it asks for a change, whatever its outcome is
  bool shows = false;    ///< its outcome depends on the state, and is checked
};

// Machines and transactions judge each result, but one that only confirms a change shows no state.
// A lock has no reads: each of its calls succeeds only in some states.
bool shows_state(const model& m, const operation& op) {
  if (op.known == certainty::failed) return op.f == "cas" || m.failed_tells(op);
  if (op.known != certainty::ok) return false;
  if (m.observes(op) || m.name() == "mutex" || (m.knows_callers() && !m.has_sessions()))
    return true;
  if (m.ignores_result(op) || op.f == "write") return false;
  if (!m.has_sessions() && op.f != "txn") return true;
  return !only_confirms(op) && op.result != value{true};
}

// A register takes a call that has failed for one that only observes.
bool asks_for_change(const model& m, const operation& op) {
  if (op.f == "write" || op.f == "cas") return true;
  return !m.observes(op) && op.f != "dequeue" && op.f != "drain" && op.f != "end-session";
}

// A read that begins after an acknowledged change must fit it. Any other read has shown a change if
// the reads are impossible without the changes.
const char* lack_among_calls(
    const history& h,
    const std::function<call_role(const operation&)>& role_of,
    const std::function<bool(const history&)>& is_invalid) {
  std::map<std::optional<value>, std::size_t> first_changes;  // their returns, by object
  bool has_attempt = false;
  for (const operation& op : h.operations) {
    const call_role role = role_of(op);
    const auto change = first_changes.find(op.key);
    if (role.shows && change != first_changes.end() && change->second < op.call) return nullptr;
    has_attempt = has_attempt || role.changes;
    if (!role.changes || op.known != certainty::ok) continue;
    std::size_t& first = first_changes.try_emplace(op.key, op.ret).first->second;
    first = std::min(first, op.ret);
  }
  if (!std::ranges::contains(h.operations, certainty::ok, &operation::known)) return no_success;
  if (!has_attempt) return nullptr;
  history reads{h.source, {}, h.nil, h.failed_cas_observes, h.initial_values};
  for (const operation& op : h.operations)
    if (role_of(op).shows) reads.operations.push_back(op);
  if (reads.operations.empty()) return no_read;
  if (is_invalid(reads)) return nullptr;
  return first_changes.empty() ? no_change : no_read_of_change;
}

// The first element of a list is another transaction's, if any is.
bool reads_from_another(const transaction_history& h, txn_number reader, const txn_step& step) {
  const auto elements = h.elements_of(step);
  const txn_number writer = h.versions()[elements.empty() ? step.version : elements.front()].writer;
  return step.is_read && writer != no_number && writer != reader;
}

}  // namespace

const char* lack_of_proof(const history& h, model& m, const search_limits& limits) {
  const auto role_of = [&m](const operation& op) {
    return call_role{asks_for_change(m, op), shows_state(m, op)};
  };
  return lack_among_calls(h, role_of, [&](const history& reads) {
    const auto report = check(reads, m, limits);
    return report.ok() && report->answer == verdict::invalid;
  });
}

const char* lack_of_proof(const history& h, const std::function<bool(const history&)>& is_invalid) {
  const auto role_of = [](const operation& op) {
    const bool reads = op.f == "read" || op.f == "dequeue" || op.f == "drain";
    return call_role{!reads, reads && op.known == certainty::ok};
  };
  return lack_among_calls(h, role_of, is_invalid);
}

const char* lack_of_changes(const history& h) {
  bool has_attempt = false;
  for (const operation& op : h.operations) {
    if (op.f != "read" && op.known != certainty::failed) return nullptr;
    has_attempt = has_attempt || op.f != "read";
  }
  return has_attempt ? no_change : nullptr;
}

const char* lack_of_proof(const transaction_history& h) {
  bool has_attempt = false;
  bool has_change = false;
  for (txn_number t = 0; t < h.transactions().size(); ++t) {
    for (const txn_step& step : h.steps_of(t)) {
      if (reads_from_another(h, t, step)) return nullptr;
      has_attempt = has_attempt || !step.is_read;
      has_change = has_change || (!step.is_read && h.transactions()[t].has_committed());
    }
  }
  if (!has_attempt) return nullptr;
  return has_change ? no_read_of_change : no_change;
}

}  // namespace atomix::checker
