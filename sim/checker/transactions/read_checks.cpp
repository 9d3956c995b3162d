// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/read_checks.hpp"

#include "sim/checker/history/cat.hpp"
#include "sim/checker/transactions/anomaly_text.hpp"

#include <algorithm>
#include <utility>

namespace atomix::checker {
namespace {

using enum isolation_family;

class read_checker {
 public:
  explicit read_checker(const transaction_history& h)
      : history_(h),
        versions_(h.versions()),
        uses_(h.keys().size()),
        updaters_(versions_.size(), no_number),
        seen_in_(versions_.size(), no_number) {
    found_.is_read.resize(versions_.size());
  }

  checked_reads run() && {
    for (list_number list = 0; list < history_.lists().size(); ++list)
      check_list(list);
    const auto& all = history_.transactions();
    for (txn_number t = 0; t < all.size(); ++t)
      if (all[t].has_committed()) check_transaction(t);
    const auto is_read = [this](const txn_step& step) {
      return found_.is_read[step.version];
    };
    for (txn_number t = 0; t < all.size(); ++t) {
      const bool is_unknown = all[t].known == certainty::unknown;
      found_.took_effect.push_back(
          is_unknown ? std::ranges::any_of(history_.steps_of(t), is_read) : all[t].has_committed());
    }
    return std::move(found_);
  }

 private:
  /// What the present transaction has done to a key so far.
  struct key_use {
    txn_number by = no_number;
    bool writes = false;              // at any step
    version_number own = no_number;   // its last write
    version_number seen = no_number;  // what it last read of others
  };

  /// `sentence` follows the name of `blamed`.
  template <class Sentence>
  void add(isolation_family family, const char* name, txn_number blamed, const Sentence& sentence) {
    found_.by_family.at(static_cast<std::size_t>(family)).add(name, [&] {
      anomaly_text text{history_};
      const std::string subject = text.name(blamed);
      return text.finish({cat(subject, " ", sentence(text), ".")});
    });
  }

  // Returns "read 5 in key 9".
  static std::string read_of(anomaly_text& text, version_number v) {
    return cat("read ", text.content(v), " in ", text.key(v));
  }

  [[nodiscard]] bool has_failed_writer(version_number v) const {
    const txn_number writer = versions_[v].writer;
    return writer != no_number && history_.transactions()[writer].known == certainty::failed;
  }

  void check_origin(txn_number reader, version_number v) {
    if (history_.is_initial(v) || found_.is_read[v]) return;
    found_.is_read[v] = true;
    if (versions_[v].writer == no_number) {
      add(read_uncommitted, "garbage-read", reader, [v](anomaly_text& text) {
        return read_of(text, v) + ", which nobody wrote";
      });
    } else if (has_failed_writer(v)) {
      add(read_committed, "G1a", reader, [&](anomaly_text& text) {
        return cat(
            read_of(text, v), ", although its writer ", text.name(versions_[v].writer), " failed");
      });
    }
  }

  void add_duplicate(txn_number reader, version_number v) {
    add(read_uncommitted, "duplicate-elements", reader, [v](anomaly_text& text) {
      return read_of(text, v) + " twice";
    });
  }

  void check_list(list_number number) {
    const observed_list& list = history_.lists()[number];
    std::size_t distinct = list.elements.size();
    for (const version_number& v : list.elements) {
      check_origin(list.reader, v);
      if (std::exchange(seen_in_[v], number) == number) {
        distinct = std::min(distinct, static_cast<std::size_t>(&v - list.elements.data()));
        add_duplicate(list.reader, v);
      }
      const version_number before = versions_[v].before;
      if (before == no_number || seen_in_[before] == number) continue;
      add(read_committed, "incompatible-order", list.reader, [&](anomaly_text& text) {
        return cat(
            read_of(text, v),
            " without ",
            text.content(before),
            " before it, although ",
            text.name(versions_[v].writer),
            " appended them in that order");
      });
    }
    common_lengths_.push_back(std::min(distinct, compare_with_longest(list)));
  }

  // Returns the length of the prefix that both lists have.
  std::size_t compare_with_longest(const observed_list& list) {
    const version_number first = list.elements.front();
    const observed_list& longest = history_.lists()[history_.keys()[versions_[first].key].longest];
    const auto common = static_cast<std::size_t>(
        std::ranges::mismatch(list.elements, longest.elements).in1 - list.elements.begin());
    if (common == list.elements.size()) return common;
    add(read_committed, "incompatible-order", list.reader, [&](anomaly_text& text) {
      return cat(
          "read ",
          text.excerpt(list.elements, common),
          " in ",
          text.key(first),
          ", and ",
          text.name(longest.reader),
          " read ",
          text.excerpt(longest.elements, common),
          ": neither list begins with the other");
    });
    return common;
  }

  void check_transaction(txn_number t) {
    for (const txn_step& step : history_.steps_of(t)) {
      key_use& use = uses_[history_.key_of(step)];
      if (use.by != t) use = {t};
      use.writes = use.writes || !step.is_read;
    }
    for (const txn_step& step : history_.steps_of(t)) {
      key_use& use = uses_[history_.key_of(step)];
      if (!step.is_read) {
        if (use.own == no_number && use.seen != no_number) check_update(t, use.seen);
        use.own = step.version;
      } else if (history_.kind() == data_kind::lists) {
        check_read_of_list(step, use);
      } else {
        check_read_of_register(step, use);
      }
    }
  }

  void check_update(txn_number t, version_number seen) {
    const txn_number other = std::exchange(updaters_[seen], t);
    if (other == no_number) return;
    add(snapshot, "lost-update", t, [&](anomaly_text& text) {
      return cat(
          "and ",
          text.name(other),
          " read the same version of ",
          text.key(seen),
          ", and both wrote that key");
    });
  }

  void add_internal(const txn_step& read, const key_use& use, version_number own) {
    add(read_uncommitted, "internal", use.by, [&](anomaly_text& text) {
      return cat(text.write(own), ", and then read ", text.result(read), " there");
    });
  }

  void add_future_read(txn_number t, version_number v) {
    add(read_uncommitted, "future-read", t, [v](anomaly_text& text) {
      return read_of(text, v) + " before it wrote that value itself";
    });
  }

  void check_read_of_register(const txn_step& read, key_use& use) {
    check_origin(use.by, read.version);
    if (use.own != no_number) {
      if (read.version != use.own) add_internal(read, use, use.own);
    } else if (versions_[read.version].writer == use.by) {
      add_future_read(use.by, read.version);
    } else {
      check_external({use.by, read.version, use.writes}, use);
    }
  }

  // The list must end in the reader's own appends. What comes before is from others.
  void check_read_of_list(const txn_step& read, key_use& use) {
    std::span<const version_number> list = history_.elements_of(read);
    for (version_number own = use.own; own != no_number; own = versions_[own].before) {
      if (list.empty() || list.back() != own) return add_internal(read, use, own);
      list = list.first(list.size() - 1);
    }
    if (use.writes) {
      const auto is_own = [&](version_number v) {
        return versions_[v].writer == use.by;
      };
      const auto own = std::ranges::find_if(list, is_own);
      if (own != list.end()) return add_future_read(use.by, *own);
    }
    const version_number last =
        list.empty() ? history_.keys()[history_.key_of(read)].initial : list.back();
    const bool is_in_order = list.empty() || list.size() <= common_lengths_[read.list];
    check_external({use.by, last, use.writes, is_in_order}, use);
  }

  void check_external(const external_read& read, key_use& use) {
    const version_number v = read.version;
    const version_number earlier = std::exchange(use.seen, v);
    if (earlier == v) return;
    found_.reads.push_back(read);
    if (earlier != no_number) {
      add(snapshot, "non-repeatable-read", use.by, [v](anomaly_text& text) {
        return cat(
            "read ", text.key(v), " twice, and the writes of others made the results differ");
      });
    }
    if (versions_[v].is_final || has_failed_writer(v)) return;
    add(read_committed, "G1b", use.by, [&](anomaly_text& text) {
      return cat(
          read_of(text, v),
          " as the last write of others, although ",
          text.name(versions_[v].writer),
          " wrote that key again before it ended");
    });
  }

  const transaction_history& history_;
  const std::vector<key_version>& versions_;
  std::vector<key_use> uses_;                // by key
  std::vector<txn_number> updaters_;         // by version: one that read it, and wrote its key
  std::vector<list_number> seen_in_;         // by version: the last list that has it
  std::vector<std::size_t> common_lengths_;  // by list: its prefix that shows the order of the key
  checked_reads found_;
};

}  // namespace

checked_reads check_reads(const transaction_history& h) {
  return read_checker{h}.run();
}

}  // namespace atomix::checker
