// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/blind_writes/refutation_text.hpp"

#include "sim/checker/history/cat.hpp"
#include "sim/checker/transactions/cycle_text.hpp"
#include "sim/checker/transactions/cycles.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace atomix::checker {
namespace {

constexpr std::size_t cycles_shown = 12;

/// A conflict, divided by what is known of its orders.
struct proof_step {
  std::vector<writer_order> inferred;
  std::vector<writer_order> supposed;
};

/// A conflict in which all orders but one are inferred proves the reverse of that one. What is left
/// in the end is one conflict of inferred orders, or else several cases.
class proof {
 public:
  explicit proof(const std::vector<order_conflict>& conflicts) {
    std::size_t inferences = 0;
    do {
      inferences = reasons_.size();
      steps_.clear();
    } while (std::ranges::all_of(conflicts, std::bind_front(&proof::add, this))
             && reasons_.size() != inferences);
    cases_ = steps_.size();
    std::set<writer_order> needed;
    for (std::size_t i = 0; i < steps_.size(); ++i) {
      for (const writer_order order : std::vector{steps_[i].inferred})
        if (needed.insert(order).second) steps_.push_back(reasons_.at(order));
    }
  }

  /// The cases, and then the reasons of the inferred orders that earlier steps use.
  [[nodiscard]] const std::vector<proof_step>& steps() const { return steps_; }
  [[nodiscard]] std::size_t cases() const { return cases_; }

 private:
  // Returns false if the conflict ends the proof.
  bool add(const order_conflict& conflict) {
    proof_step step;
    for (const writer_order order : conflict) {
      if (reasons_.contains(order.reversed())) return true;
      (reasons_.contains(order) ? step.inferred : step.supposed).push_back(order);
    }
    if (step.supposed.empty()) {
      steps_ = {std::move(step)};
      return false;
    }
    if (step.supposed.size() == 1) {
      reasons_.emplace(step.supposed.front().reversed(), step);
    } else {
      steps_.push_back(std::move(step));
    }
    return true;
  }

  std::map<writer_order, proof_step> reasons_;  // by inferred order
  std::vector<proof_step> steps_;
  std::size_t cases_ = 0;
};

std::vector<dependency> cycle_of(
    const proof_step& step,
    const write_index& index,
    const dependency_graph& known,
    const isolation& level,
    std::size_t transactions) {
  std::vector<dependency> edges = known.all();
  const auto add = [&](const std::vector<writer_order>& orders, edge_origin origin) {
    for (const writer_order order : orders) {
      for (const dependency& edge : index.edges_of(order))
        edges.emplace_back(edge).origin = origin;
    }
  };
  add(step.inferred, edge_origin::inferred);
  add(step.supposed, edge_origin::supposed);
  std::vector<dependency> cycle =
      short_cycle(cyclic_part({edges, known.groups(), &dependency::from}), level, transactions);
  ATOMIX_CHECK(!cycle.empty(), "each conflict of the search closes a cycle");
  return cycle;
}

std::string heading_of(const proof_step& step, bool is_case, anomaly_text& text) {
  if (step.supposed.empty()) return "Each of these transactions must come before the next: ";
  const auto in_words = [&text](writer_order order) {
    const std::string first = text.name(order.first);
    return cat(first, " comes before ", text.name(order.second));
  };
  if (!is_case)
    return in_words(step.supposed.front().reversed()) + ", because the other order has a cycle: ";
  std::string heading;
  for (const writer_order order : step.supposed)
    append(heading, heading.empty() ? "If " : " and ", in_words(order));
  return heading + ", there is a cycle: ";
}

}  // namespace

const char* name_of_open_writes(const transaction_history& h) {
  return h.kind() == data_kind::lists ? "unread appends" : "blind writes";
}

anomaly explain_refutation(
    const transaction_history& h,
    const write_index& index,
    const dependency_graph& known,
    const isolation& level,
    const std::vector<order_conflict>& conflicts) {
  const proof whole{conflicts};
  const std::size_t shown = std::min(whole.steps().size(), cycles_shown);
  anomaly_text text{h};
  std::vector<std::string> sentences;
  if (whole.cases() > 1)
    sentences.push_back(cat("Every order of the ", name_of_open_writes(h), " has a cycle."));
  std::vector<described_cycle> cycles;
  cycle_kind kind;
  for (std::size_t i = 0; i < shown; ++i) {
    const proof_step& step = whole.steps()[i];
    const described_cycle& cycle = cycles.emplace_back(
        describe_cycle(h, cycle_of(step, index, known, level, h.transactions().size()), text));
    sentences.push_back(cat(heading_of(step, i < whole.cases(), text), cycle.path, "."));
    for (const std::string& edge : cycle.sentences)
      sentences.push_back(cat(step.supposed.empty() ? "" : "  ", edge));
    kind = {std::max(kind.shape, cycle.kind.shape), std::max(kind.basis, cycle.kind.basis)};
  }
  if (const std::size_t more = whole.steps().size() - shown; more != 0) {
    sentences.push_back(cat("The proof has more cycles, which are not shown: ", more, "."));
    const bool is_serial = level.family == isolation_family::serial;
    kind = {is_serial ? cycle_shape::g2_item : cycle_shape::g_nonadjacent, level.order};
  }
  cycles.front().kind = kind;
  return anomaly_of(cycles.front(), text, std::move(sentences));
}

}  // namespace atomix::checker
