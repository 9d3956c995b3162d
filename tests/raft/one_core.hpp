// SPDX-License-Identifier: Apache-2.0
/// \file Short words for tests of one node of three.
#pragma once

#include "raft/core/core.hpp"

#include <utility>
#include <variant>
#include <vector>

namespace atomix::raft {

inline constexpr node_id one{1};
inline constexpr node_id two{2};
inline constexpr node_id three{3};

inline options of_three(node_id self) {
  options o;
  o.self = self;
  o.initial.voters = {one, two, three};
  o.election_ticks = 10;
  o.heartbeat_ticks = 3;
  return o;
}

inline entry command(std::uint64_t term, std::uint64_t index) {
  return {{term_t{term}, index_t{index}}, entry_kind::command, {}, shared_bytes{"x"}};
}

/// A node with a log of these terms, in the last of them.
inline recovered_state with_log(const std::vector<std::uint64_t>& terms) {
  recovered_state r;
  for (const std::uint64_t t : terms)
    r.entries.push_back(command(t, r.entries.size() + 1));
  r.state.term = term_t{terms.empty() ? 0 : terms.back()};
  return r;
}

inline core node_with(const std::vector<std::uint64_t>& terms) {
  return core{of_three(one), with_log(terms)};
}

inline effects hear(core& c, node_id from, message m) {
  return c.step(received{from, std::move(m)});
}

inline append_request append_of(
    std::uint64_t term, entry_id previous, std::uint64_t commit, std::vector<entry> entries) {
  return {term_t{term}, previous, index_t{commit}, std::move(entries)};
}

inline entry_id id(std::uint64_t term, std::uint64_t index) {
  return {term_t{term}, index_t{index}};
}

template <class M>
std::vector<M> of_kind(const std::vector<outbound>& messages) {
  std::vector<M> found;
  for (const outbound& m : messages) {
    if (const auto* body = std::get_if<M>(&m.body)) found.push_back(*body);
  }
  return found;
}

}  // namespace atomix::raft
