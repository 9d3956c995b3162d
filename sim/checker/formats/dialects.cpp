// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/dialects.hpp"

#include "sim/checker/history/elements.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

namespace atomix::checker {
namespace {

const std::vector<value>* pair_in(const value& v) {
  const auto* items = v.items();
  return items != nullptr && items->size() == 2 ? items : nullptr;
}

bool begins_with_a_name(const std::vector<value>* pair) {
  return pair != nullptr && pair->front().items() == nullptr && !pair->front().is_nil();
}

bool reads_a_key(const operation& op) {
  const auto* asked = pair_in(op.argument);
  const auto* told = pair_in(op.result);
  return op.f == "read" && op.known == certainty::ok && begins_with_a_name(asked)
         && begins_with_a_name(told) && asked->back().is_nil() && asked->front() == told->front();
}

bool sets_a_key(const operation& op) {
  const auto* asked = pair_in(op.argument);
  return op.f == "cas" && begins_with_a_name(asked) && pair_in(asked->back()) != nullptr;
}

// Only our programs write `:model` or `:log-index`.
bool is_from_our_programs(const operation& op) {
  return !op.model.empty() || op.index != 0;
}

// Whether `op` is a transaction in Elle's format, `[[:r x nil]]`, in which nil is an observed
// value. Jepsen's test for long forks writes them too, with the functions `read` and `write`.
bool is_from_elle(const operation& op) {
  const auto* txn = op.argument.items();
  if (txn == nullptr || txn->empty()) return false;
  const auto* micro = txn->front().items();
  if (micro == nullptr || micro->empty()) return false;
  const value& f = micro->front();
  return f.is_word("r") || f.is_word("w") || f == value{"r"} || f == value{"w"};
}

void drop_key(value& v) {
  if (const auto* pair = pair_in(v)) v = value{pair->back()};
}

// The call or return of one of a drain's dequeues. If nothing else happened during the drain, its
// dequeues are sequential; otherwise they are all concurrent.
struct timed_event {
  std::size_t position, within;
  std::size_t number;  // of the operation that begins or ends
  bool ends;
};

class drain_expander {
 public:
  explicit drain_expander(history h) : source_(std::move(h)) {}

  history expand() {
    // By key: how many elements a drain with an unknown outcome may have taken.
    std::map<std::optional<value>, std::size_t> left;
    for (const operation& op : source_.operations)
      if (op.f == "enqueue") ++left[op.key];
    for (const operation& op : source_.operations) {
      if (op.f != "drain") {
        add(op, 0, 0);
      } else if (op.known == certainty::unknown) {
        const std::size_t taken = std::exchange(left[op.key], 0);
        for (std::size_t i = 0; i < taken; ++i)
          add(dequeue(op, {}), i, 0);
      } else if (op.known == certainty::ok) {
        add_drained(op);
      }
    }
    return renumbered();
  }

 private:
  // A result that is no collection stays a drain, which the models refuse.
  void add_drained(const operation& op) {
    const auto items = elements_of(op.result);
    if (!items) return add(op, 0, 0);
    const std::size_t count = items->size();
    const bool alone = op.ret == op.call + 1;
    const bool has_order = op.result.items() != nullptr;
    for (std::size_t i = 0; i <= count; ++i) {
      // The last dequeue found the queue empty.
      const operation one = dequeue(op, i < count ? (*items)[i] : value{});
      if (alone && (has_order || i == count)) {
        add(one, 2 * i, 2 * i + 1);
      } else {
        add(one, i, alone ? count + i : i);
      }
    }
  }
  static operation dequeue(const operation& drain, value result) {
    operation op = drain;
    op.f = "dequeue";
    op.result = std::move(result);
    return op;
  }
  void add(operation op, std::size_t call_within, std::size_t return_within) {
    const std::size_t number = made_.size();
    // If the drain overlapped nothing, each dequeue returns before the next is called.
    const bool chained = op.f == "dequeue" && return_within > call_within;
    moments_.push_back({op.call, call_within, number, false});
    if (op.ret != operation::never)
      moments_.push_back({chained ? op.call : op.ret, return_within, number, true});
    made_.push_back(std::move(op));
  }
  history renumbered() {
    std::ranges::sort(moments_, [](const timed_event& a, const timed_event& b) {
      return std::tie(a.position, a.within) < std::tie(b.position, b.within);
    });
    std::vector<std::size_t> by_call;
    for (std::size_t i = 0; i < moments_.size(); ++i) {
      operation& op = made_[moments_[i].number];
      (moments_[i].ends ? op.ret : op.call) = i;
      if (!moments_[i].ends) by_call.push_back(moments_[i].number);
    }
    source_.operations.clear();
    for (const std::size_t number : by_call)
      source_.operations.push_back(std::move(made_[number]));
    return std::move(source_);
  }

  history source_;
  std::vector<operation> made_;
  std::vector<timed_event> moments_;
};

}  // namespace

value told_by_failure(value content, bool with_reason) {
  return with_reason ? value::word("failed") : std::move(content);
}

history in_common_words(history h, history_format format, const read_options& options) {
  if (shows_keys(h)) split_keys(h);
  const auto& all = h.operations;
  const bool strict = format == history_format::console_log || format == history_format::flat
                      || std::ranges::any_of(all, is_from_our_programs);
  const bool sees_nil = strict || std::ranges::any_of(all, is_from_elle);
  h.nil = options.nil.value_or(sees_nil ? nil_result::observed : nil_result::unobserved);
  h.failed_cas_observes = options.failed_cas_observes.value_or(strict);
  return with_dequeues_for_drains(std::move(h));
}

bool shows_keys(const history& h) {
  const auto& all = h.operations;
  const bool all_pairs = std::ranges::all_of(
      all, [](const operation& op) { return !op.key && begins_with_a_name(pair_in(op.argument)); });
  return all_pairs && std::ranges::any_of(all, [](const operation& op) {
           return reads_a_key(op) || sets_a_key(op);
         });
}

void split_keys(history& h) {
  for (operation& op : h.operations) {
    op.key = pair_in(op.argument)->front();
    drop_key(op.argument);
    drop_key(op.result);
  }
}

history with_dequeues_for_drains(history h) {
  const bool drains = std::ranges::contains(h.operations, "drain", &operation::f);
  return drains ? drain_expander{std::move(h)}.expand() : h;
}

}  // namespace atomix::checker
