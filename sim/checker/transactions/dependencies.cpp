// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/dependencies.hpp"

#include "sim/checker/transactions/version_order.hpp"

#include <algorithm>

namespace atomix::checker {
namespace {

using enum dependency_kind;

// Of the writes that began between a version and the call of its updater, so many get an edge.
constexpr std::size_t skipped_writes_max = 16;

class dependency_finder {
 public:
  dependency_finder(const transaction_history& h, const checked_reads& found)
      : history_(h),
        all_(h.transactions()),
        found_(found),
        readers_(found.reads, h.versions().size(), &external_read::version),
        graph_(all_.size()) {}

  // Searches take the first of parallel edges, and those that are not rw explain the most.
  graph_builder run() && {
    const grouped<version_pair> successors{
        order_of_versions(history_, found_), readers_.groups(), &version_pair::earlier};
    for (const version_pair& p : successors.all()) {
      if (!is_installed(history_, found_, p.earlier)) continue;
      graph_.add(
          {writer(p.earlier), writer(p.later), ww, p.basis, p.rests_on_read, p.earlier, p.later});
    }
    for (const external_read& read : found_.reads) {
      const txn_number by = writer(read.version);
      if (by != no_number && found_.took_effect[by])
        graph_.add({by, read.reader, wr, order_basis::values, false, read.version});
    }
    add_process_order();
    add_real_time();
    for (version_number v = 0; v < successors.groups(); ++v)
      add_overwrites(readers_[v], successors[v]);
    if (history_.kind() == data_kind::registers) add_overwrites_in_real_time();
    return std::move(graph_);
  }

 private:
  [[nodiscard]] txn_number writer(version_number v) const { return history_.versions()[v].writer; }

  void add_overwrite(txn_number reader, const version_pair& p) {
    graph_.add({reader, writer(p.later), rw, p.basis, p.rests_on_read, p.earlier, p.later});
  }

  // A reader that writes the key would reach itself through the helper, so it gets direct edges. A
  // second such reader is a lost update, and needs none.
  void add_overwrites(std::span<const external_read> reads, std::span<const version_pair> next) {
    const bool are_few = reads.size() <= 1 || next.size() <= 1;
    vertex helper = no_number;
    bool has_updater = false;
    for (const external_read& read : reads) {
      if (!read.is_in_order) continue;
      if (are_few || (read.writes_key && !std::exchange(has_updater, true))) {
        for (const version_pair& p : next)
          add_overwrite(read.reader, p);
      } else if (!read.writes_key) {
        if (helper == no_number) helper = graph_.add_helper();
        graph_.add({read.reader, helper, rw, order_basis::values, false, read.version});
      }
    }
    if (helper == no_number) return;
    for (const version_pair& p : next)
      graph_.add({helper, writer(p.later), onward, p.basis, p.rests_on_read, p.earlier, p.later});
  }

  void add_process_order() {
    std::vector<txn_number> last(history_.processes().size(), no_number);
    for (txn_number t = 0; t < all_.size(); ++t) {
      if (!found_.took_effect[t] || all_[t].session == no_number) continue;
      txn_number& before = last[all_[t].session];
      if (before != no_number) graph_.add({before, t, process, order_basis::process});
      if (all_[t].has_returned()) before = t;
    }
  }

  // One helper stands for all returns between two calls, and leads to the next such helper.
  void add_real_time() {
    const std::vector<txn_number> ended = by_return(history_);
    auto next = ended.begin();
    vertex now = no_number;
    for (txn_number t = 0; t < all_.size(); ++t) {
      if (!found_.took_effect[t] || !all_[t].has_call) continue;
      const vertex before = now;
      for (; next != ended.end() && all_[*next].ret < all_[t].call; ++next) {
        if (now == before) now = graph_.add_helper();
        graph_.add({*next, now, real_time, order_basis::real_time});
      }
      if (before != no_number) graph_.add({before, now, onward, order_basis::real_time});
      if (now != no_number) graph_.add({now, t, onward, order_basis::real_time});
    }
  }

  // A write follows each version that was known before it began. The writes of a key form a chain
  // of helpers in the order of their calls, and a reader enters it after its version.
  void add_overwrites_in_real_time() {
    std::vector<version_number> writes;
    for (txn_number t = 0; t < all_.size(); ++t) {
      for (const txn_step& step : history_.steps_of(t)) {
        if (!step.is_read && all_[t].has_call && is_installed(history_, found_, step.version))
          writes.push_back(step.version);
      }
    }
    const auto key_of = [this](version_number v) {
      return history_.versions()[v].key;
    };
    const grouped<version_number> chains{writes, history_.keys().size(), key_of};
    for (key_number key = 0; key < chains.groups(); ++key)
      if (chains[key].size() > 1) add_chain(chains[key]);
  }

  void add_chain(std::span<const version_number> chain) {
    const vertex first = graph_.add_helper();
    for (vertex i = 0; i < chain.size(); ++i) {
      const vertex here = first + i;
      graph_.add(
          {here, writer(chain[i]), onward, order_basis::real_time, false, no_number, chain[i]});
      if (i + 1 < chain.size())
        graph_.add({here, graph_.add_helper(), onward, order_basis::real_time});
    }
    const auto first_after = [&](std::size_t position) {
      const auto call_of = [this](version_number v) {
        return all_[writer(v)].call;
      };
      return static_cast<vertex>(
          std::ranges::upper_bound(chain, position, {}, call_of) - chain.begin());
    };
    for (const version_number v : chain) {
      const vertex next = first_after(known_from(v));
      for (const external_read& read : readers_[v]) {
        const vertex entry =
            read.writes_key ? std::max(next, first_after(all_[read.reader].call)) : next;
        for (vertex i = next; i < std::min<std::size_t>(entry, next + skipped_writes_max); ++i)
          add_overwrite(read.reader, {v, chain[i], order_basis::real_time});
        if (entry < chain.size())
          graph_.add({read.reader, first + entry, rw, order_basis::real_time, false, v});
      }
    }
  }

  // Returns the first return of a transaction that wrote or read `v`, but not before its write.
  [[nodiscard]] std::size_t known_from(version_number v) const {
    const transaction& by = all_[writer(v)];
    std::size_t first = by.ret;
    for (const external_read& read : readers_[v])
      if (all_[read.reader].has_call) first = std::min(first, all_[read.reader].ret);
    return std::max(first, by.call);
  }

  const transaction_history& history_;
  const std::vector<transaction>& all_;
  const checked_reads& found_;
  const grouped<external_read> readers_;  // by version
  graph_builder graph_;
};

}  // namespace

dependency_graph dependencies_of(const transaction_history& h, const checked_reads& found) {
  const graph_builder edges = dependency_finder{h, found}.run();
  return edges.finish();
}

}  // namespace atomix::checker
