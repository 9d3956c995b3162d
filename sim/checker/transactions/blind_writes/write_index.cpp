// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/blind_writes/write_index.hpp"

#include "sim/checker/transactions/version_order.hpp"

#include <algorithm>
#include <numeric>

namespace atomix::checker {
namespace {

grouped<version_number> writes_by_transaction(
    const transaction_history& h, const checked_reads& found) {
  std::vector<version_number> installed;
  for (version_number v = 0; v < h.versions().size(); ++v)
    if (has_open_place(h, found, v)) installed.push_back(v);
  const grouped<version_number> by_key{
      installed, h.keys().size(), [&h](version_number v) { return h.versions()[v].key; }};
  return {by_key.all(), h.transactions().size(), [&h](version_number v) {
            return h.versions()[v].writer;
          }};
}

}  // namespace

write_index::write_index(const transaction_history& h, const checked_reads& found)
    : history_(h),
      writes_(writes_by_transaction(h, found)),
      reads_(found.reads, h.transactions().size(), &external_read::reader),
      readers_(found.reads, h.versions().size(), &external_read::version) {}

std::vector<std::uint64_t> write_index::groups_of_keys() const {
  std::vector<key_number> parents(history_.keys().size());
  std::iota(parents.begin(), parents.end(), 0);
  const auto root = [&parents](key_number key) {
    while (parents[key] != key)
      key = parents[key] = parents[parents[key]];
    return key;
  };
  std::vector<std::uint64_t> steps(parents.size());  // by root
  for (txn_number t = 0; t < history_.transactions().size(); ++t) {
    const std::span<const txn_step> own = history_.steps_of(t);
    if (own.empty() || history_.transactions()[t].known == certainty::failed) continue;
    const key_number joined = root(history_.key_of(own.front()));
    for (const txn_step& step : own) {
      const key_number other = root(history_.key_of(step));
      parents[other] = joined;
      steps[joined] += 1 + (other == joined ? 0 : steps[other]);
    }
  }
  std::vector<std::uint64_t> groups(parents.size());
  for (key_number key = 0; key < groups.size(); ++key)
    groups[key] = steps[root(key)] << 32U | root(key);
  return groups;
}

std::vector<dependency> write_index::edges_of(writer_order order) const {
  const auto key_of = [this](version_number v) {
    return history_.versions()[v].key;
  };
  // One of the two may be huge, such as the transaction that fills the database.
  const bool is_first_smaller = writes_[order.first].size() <= writes_[order.second].size();
  const std::span<const version_number> few =
      writes_[is_first_smaller ? order.first : order.second];
  const std::span<const version_number> many =
      writes_[is_first_smaller ? order.second : order.first];
  std::vector<dependency> edges;
  for (const version_number one : few) {
    const auto other = std::ranges::lower_bound(many, key_of(one), {}, key_of);
    if (other == many.end() || key_of(*other) != key_of(one)) continue;
    dependency edge{
        .from = order.first,
        .to = order.second,
        .earlier = is_first_smaller ? one : *other,
        .later = is_first_smaller ? *other : one};
    edges.push_back(edge);
    edge.kind = dependency_kind::rw;
    for (const external_read& read : readers_[edge.earlier]) {
      edge.from = read.reader;
      if (edge.from != edge.to) edges.push_back(edge);
    }
  }
  return edges;
}

}  // namespace atomix::checker
