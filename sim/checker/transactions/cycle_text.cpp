// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/cycle_text.hpp"

#include "sim/checker/history/cat.hpp"
#include "sim/checker/transactions/evidence.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <array>

namespace atomix::checker {
namespace {

constexpr std::size_t edges_shown = 12;

bool is_rw(const dependency& edge) {
  return edge.kind == dependency_kind::rw;
}

bool is_of_time(const dependency& edge) {
  return edge.kind == dependency_kind::process || edge.kind == dependency_kind::real_time;
}

const char* label_of(const dependency& edge) {
  constexpr std::array labels{"ww", "wr", "rw", "process", "realtime"};
  return labels.at(static_cast<std::size_t>(edge.kind));
}

cycle_kind kind_of_cycle(const std::vector<dependency>& cycle) {
  const auto overwrites = std::ranges::count_if(cycle, is_rw);
  const auto are_both = [](const dependency& a, const dependency& b) {
    return is_rw(a) && is_rw(b);
  };
  const bool are_adjacent = are_both(cycle.back(), cycle.front())
                            || std::ranges::adjacent_find(cycle, are_both) != cycle.end();
  const bool has_read = std::ranges::contains(cycle, dependency_kind::wr, &dependency::kind);
  using enum cycle_shape;
  cycle_shape shape = has_read ? g1c : g0;
  if (overwrites == 1) shape = g_single;
  if (overwrites > 1) shape = are_adjacent ? g2_item : g_nonadjacent;
  return {shape, std::ranges::max(cycle, {}, &dependency::basis).basis};
}

std::string name_of_kind(const cycle_kind& kind) {
  constexpr std::array shapes{"G0", "G1c", "G-single", "G-nonadjacent", "G2-item"};
  constexpr std::array suffixes{"", "-process", "-realtime"};
  return cat(
      shapes.at(static_cast<std::size_t>(kind.shape)),
      suffixes.at(static_cast<std::size_t>(kind.basis)));
}

// Begins at a reader that missed a write, and joins the edges of time that follow each other.
std::vector<dependency> readable(std::vector<dependency> cycle) {
  auto first = std::ranges::find_if(cycle, is_rw);
  if (first == cycle.end()) first = std::ranges::find_if_not(cycle, is_of_time);
  std::rotate(cycle.begin(), first, cycle.end());
  std::vector<dependency> joined;
  for (const dependency& edge : cycle) {
    if (!joined.empty() && is_of_time(edge) && joined.back().kind == edge.kind) {
      joined.back().to = edge.to;
    } else {
      joined.push_back(edge);
    }
  }
  return joined;
}

class edge_explainer {
 public:
  edge_explainer(const transaction_history& h, anomaly_text& text) : history_(h), text_(text) {}

  std::string sentence(const dependency& edge) {
    const std::optional<evidence> shown = evidence_for(history_, edge);
    ATOMIX_CHECK(shown.has_value(), "each edge of a cycle follows from the history");
    const std::string from = text_.name(edge.from);
    const std::string to = text_.name(edge.to);
    const bool has_lists = history_.kind() == data_kind::lists;
    if (edge.kind == dependency_kind::process)
      return cat("One process ran ", from, " before ", to, ".");
    if (edge.kind == dependency_kind::real_time)
      return cat(from, " returned before ", to, " began.");
    const std::string in_key = cat(text_.content(edge.earlier), " in ", text_.key(edge.earlier));
    if (edge.kind == dependency_kind::wr)
      return cat(to, " read ", in_key, ", which ", from, has_lists ? " appended." : " wrote.");
    const std::string later = text_.content(edge.later);
    if (has_lists && is_rw(edge)) {
      return cat(
          from, " read ", text_.key(edge.later), " without ", later, ", which ", to, " appended.");
    }
    const std::string first =
        cat(from, " ", is_rw(edge) ? "read " + in_key : text_.write(edge.earlier));
    if (edge.origin == edge_origin::supposed && has_lists)
      return cat(first, ", and ", to, " would append ", later, " after it.");
    if (edge.origin == edge_origin::supposed)
      return cat(first, ", and ", to, " would overwrite it with ", later, ".");
    const std::string second =
        has_lists ? cat(" appended ", later, " after it") : cat(" overwrote it with ", later);
    return cat(first, ", and ", to, second, reason(edge, shown.value_or(evidence{})), ".");
  }

 private:
  std::string reason(const dependency& edge, const evidence& shown) {
    if (edge.origin == edge_origin::inferred) {
      const std::string writer = text_.name(history_.versions()[edge.earlier].writer);
      return cat(": ", writer, " comes before ", text_.name(edge.to));
    }
    const std::string earlier = text_.content(edge.earlier);
    if (shown.first == no_number) {
      if (history_.is_initial(edge.earlier)) return cat(": ", earlier, " is the initial value");
      return cat(": ", text_.name(edge.to), " had read ", earlier);
    }
    const std::string later = text_.content(edge.later);
    const std::string first = text_.name(shown.first);
    if (shown.second == no_number)
      return cat(": ", first, " read ", earlier, " without ", later, " before it");
    const char* const order = edge.basis == order_basis::process
                                  ? ", and later in the same process "
                                  : " and returned; then ";
    return cat(
        ": ",
        first,
        verb(shown.first, edge.earlier),
        earlier,
        order,
        text_.name(shown.second),
        edge.basis == order_basis::process ? "" : " began, and",
        verb(shown.second, edge.later),
        later);
  }

  [[nodiscard]] const char* verb(txn_number t, version_number v) const {
    return history_.versions()[v].writer == t ? " wrote " : " read ";
  }

  const transaction_history& history_;
  anomaly_text& text_;
};

}  // namespace

described_cycle describe_cycle(
    const transaction_history& h, std::vector<dependency> cycle, anomaly_text& text) {
  cycle = readable(std::move(cycle));
  const std::span<const dependency> shown =
      std::span{cycle}.first(std::min(cycle.size(), edges_shown));
  const std::string first = text.name(shown.front().from);
  described_cycle described{kind_of_cycle(cycle), first, {}, {}, shown.size() == cycle.size()};
  for (const dependency& edge : shown) {
    described.labels.emplace_back(label_of(edge));
    append(described.path, " -", label_of(edge), "-> ", text.name(edge.to));
  }
  if (!described.is_whole)
    append(described.path, ", and ", cycle.size() - shown.size(), " more edges back to ", first);
  for (const dependency& edge : shown)
    described.sentences.push_back(edge_explainer{h, text}.sentence(edge));
  return described;
}

anomaly anomaly_of(
    const described_cycle& cycle, const anomaly_text& text, std::vector<std::string> sentences) {
  anomaly found = text.finish(std::move(sentences));
  found.name = name_of_kind(cycle.kind);
  found.is_cycle = cycle.is_whole;
  found.calls.resize(cycle.labels.size() + (cycle.is_whole ? 0 : 1));
  for (std::size_t i = 0; i < cycle.labels.size(); ++i) {
    found.calls[i].edge = cycle.labels[i];
    found.calls[i].sentence = cycle.sentences[i];
  }
  return found;
}

anomaly explain_cycle(const transaction_history& h, std::vector<dependency> cycle) {
  anomaly_text text{h};
  const described_cycle described = describe_cycle(h, std::move(cycle), text);
  std::vector<std::string> sentences{
      "Each of these transactions must come before the next: " + described.path + "."};
  sentences.insert(sentences.end(), described.sentences.begin(), described.sentences.end());
  return anomaly_of(described, text, std::move(sentences));
}

}  // namespace atomix::checker
