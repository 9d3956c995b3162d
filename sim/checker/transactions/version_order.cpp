// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/version_order.hpp"

#include "sim/checker/transactions/grouped.hpp"

#include <absl/container/flat_hash_map.h>

#include <algorithm>

namespace atomix::checker {
namespace {

std::vector<version_pair> order_of_lists(const transaction_history& h, const checked_reads& found) {
  std::vector<version_pair> pairs;
  std::vector<version_number> ends;                  // by key
  std::vector<bool> is_placed(h.versions().size());  // a duplicate has the place of its first copy
  for (const txn_key& key : h.keys()) {
    version_number& last = ends.emplace_back(key.initial);
    if (key.longest == no_number) continue;
    for (const version_number next : h.lists()[key.longest].elements) {
      if (!is_placed[next]) pairs.push_back({std::exchange(last, next), next});
      is_placed[next] = true;
    }
  }
  for (version_number v = 0; v < h.versions().size(); ++v) {
    if (!found.is_read[v] && !h.is_initial(v)) pairs.push_back({ends[h.versions()[v].key], v});
  }
  return pairs;
}

/// A transaction has seen or left a version of a register.
struct register_use {
  txn_number by = 0;
  version_number version = 0;
  bool is_read = false;
};

class register_order {
 public:
  register_order(const transaction_history& h, const checked_reads& found)
      : history_(h), uses_(all_uses(h, found), h.transactions().size(), &register_use::by) {}

  std::vector<version_pair> run() && {
    follow_transactions();
    follow_processes();
    follow_real_time();
    return std::move(pairs_);
  }

 private:
  // Each transaction's reads come before its writes.
  static std::vector<register_use> all_uses(
      const transaction_history& h, const checked_reads& found) {
    std::vector<register_use> all;
    for (const external_read& read : found.reads) {
      if (h.is_initial(read.version) || is_installed(h, found, read.version))
        all.push_back({read.reader, read.version, true});
    }
    for (version_number v = 0; v < h.versions().size(); ++v)
      if (is_installed(h, found, v)) all.push_back({h.versions()[v].writer, v, false});
    return all;
  }

  [[nodiscard]] key_number key_of(const register_use& use) const {
    return history_.versions()[use.version].key;
  }

  // A late read of the initial value needs no pair: that value precedes all writes anyway.
  void add(version_number earlier, const register_use& use, order_basis basis) {
    if (earlier == no_number || earlier == use.version) return;
    if (history_.is_initial(earlier) || history_.is_initial(use.version)) return;
    pairs_.push_back({earlier, use.version, basis, use.is_read});
  }

  void follow_transactions() {
    std::vector<register_use> last_reads(history_.keys().size(), {no_number});
    for (const register_use& use : uses_.all()) {
      register_use& read = last_reads[key_of(use)];
      if (use.is_read) {
        read = use;
        continue;
      }
      pairs_.push_back({history_.keys()[key_of(use)].initial, use.version});
      if (read.by == use.by) add(read.version, use, order_basis::values);
    }
  }

  void follow_processes() {
    absl::flat_hash_map<std::pair<std::uint32_t, key_number>, register_use> last_uses;
    for (const register_use& use : uses_.all()) {
      const transaction& by = history_.transactions()[use.by];
      if (by.session == no_number) continue;
      const auto last = last_uses.find({by.session, key_of(use)});
      if (last != last_uses.end() && last->second.by != use.by)
        add(last->second.version, use, order_basis::process);
      if (by.has_returned()) last_uses[{by.session, key_of(use)}] = use;
    }
  }

  // Compares each read with one use of its key: of those that have returned, the last to begin.
  void follow_real_time() {
    const auto& all = history_.transactions();
    const std::vector<txn_number> ended = by_return(history_);
    std::vector<register_use> newest(history_.keys().size(), {0, no_number});
    auto next = ended.begin();
    for (const register_use& use : uses_.all()) {
      if (!use.is_read || !all[use.by].has_call) continue;
      for (; next != ended.end() && all[*next].ret < all[use.by].call; ++next) {
        for (const register_use& done : uses_[*next])
          if (done.by >= newest[key_of(done)].by) newest[key_of(done)] = done;
      }
      add(newest[key_of(use)].version, use, order_basis::real_time);
    }
  }

  const transaction_history& history_;
  const grouped<register_use> uses_;
  std::vector<version_pair> pairs_;
};

}  // namespace

std::vector<txn_number> by_return(const transaction_history& h) {
  std::vector<std::pair<std::size_t, txn_number>> returns;
  for (txn_number t = 0; t < h.transactions().size(); ++t)
    if (h.transactions()[t].has_real_time()) returns.emplace_back(h.transactions()[t].ret, t);
  std::ranges::sort(returns);
  std::vector<txn_number> sorted(returns.size());
  std::ranges::transform(returns, sorted.begin(), &std::pair<std::size_t, txn_number>::second);
  return sorted;
}

bool is_installed(const transaction_history& h, const checked_reads& found, version_number v) {
  const key_version& one = h.versions()[v];
  return one.writer != no_number && found.took_effect[one.writer]
         && (one.is_final || h.kind() == data_kind::lists);
}

bool has_open_place(const transaction_history& h, const checked_reads& found, version_number v) {
  return is_installed(h, found, v) && h.versions()[v].is_final
         && (h.kind() == data_kind::registers || !found.is_read[v]);
}

std::vector<version_pair> order_of_versions(
    const transaction_history& h, const checked_reads& found) {
  if (h.kind() == data_kind::registers) return register_order{h, found}.run();
  std::vector<version_pair> pairs = order_of_lists(h, found);
  std::erase_if(pairs, [&](const version_pair& p) { return !is_installed(h, found, p.later); });
  return pairs;
}

}  // namespace atomix::checker
