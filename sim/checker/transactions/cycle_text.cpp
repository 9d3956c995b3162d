// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/cycle_text.hpp"

#include "sim/checker/history/cat.hpp"
#include "sim/checker/transactions/anomaly_text.hpp"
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

std::string name_of_cycle(const std::vector<dependency>& cycle) {
  const auto overwrites = std::ranges::count_if(cycle, is_rw);
  const auto are_both = [](const dependency& a, const dependency& b) {
    return is_rw(a) && is_rw(b);
  };
  const bool are_adjacent = are_both(cycle.back(), cycle.front())
                            || std::ranges::adjacent_find(cycle, are_both) != cycle.end();
  const bool has_read = std::ranges::count(cycle, dependency_kind::wr, &dependency::kind) != 0;
  const char* name = has_read ? "G1c" : "G0";
  if (overwrites == 1) name = "G-single";
  if (overwrites > 1) name = are_adjacent ? "G2-item" : "G-nonadjacent";
  constexpr std::array suffixes{"", "-process", "-realtime"};
  const order_basis basis = std::ranges::max(cycle, {}, &dependency::basis).basis;
  return cat(name, suffixes.at(static_cast<std::size_t>(basis)));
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
    const std::string second =
        has_lists ? cat(" appended ", later, " after it") : cat(" overwrote it with ", later);
    return cat(first, ", and ", to, second, reason(edge, shown.value_or(evidence{})), ".");
  }

 private:
  std::string reason(const dependency& edge, const evidence& shown) {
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

anomaly explain_cycle(const transaction_history& h, std::vector<dependency> cycle) {
  cycle = readable(std::move(cycle));
  const std::span<const dependency> shown =
      std::span{cycle}.first(std::min(cycle.size(), edges_shown));
  anomaly_text text{h};
  std::string path = text.name(shown.front().from);
  for (const dependency& edge : shown)
    append(path, " -", label_of(edge), "-> ", text.name(edge.to));
  const std::size_t more = cycle.size() - shown.size();
  if (more != 0) append(path, ", and ", more, " more edges back to T1");
  std::vector<std::string> sentences{
      "Each of these transactions must come before the next: " + path + "."};
  for (const dependency& edge : shown)
    sentences.push_back(edge_explainer{h, text}.sentence(edge));
  anomaly found = text.finish(std::move(sentences));
  found.name = name_of_cycle(cycle);
  found.is_cycle = more == 0;
  found.calls.resize(shown.size() + (found.is_cycle ? 0 : 1));
  for (std::size_t i = 0; i < shown.size(); ++i) {
    found.calls[i].edge = label_of(shown[i]);
    found.calls[i].sentence = found.sentences[i + 1];
  }
  return found;
}

}  // namespace atomix::checker
