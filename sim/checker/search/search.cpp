// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/search/search.hpp"

#include "sim/checker/search/configurations.hpp"
#include "sim/checker/search/endless_index.hpp"
#include "sim/checker/search/timeline.hpp"

#include <algorithm>
#include <optional>

namespace atomix::checker {
namespace {

constexpr std::size_t states_shown_max = 6;
constexpr unsigned lookahead_depth = 3;

/// Whether the search tries chains of operations that never return, where there are many
/// candidates.
enum class endless_chains : std::uint8_t { skipped, tried };

class searcher {
 public:
  searcher(
      model& m, const part& p, const search_limits& limits, foresight looks, endless_chains chains)
      : model_(m),
        looks_(looks),
        chains_(chains),
        part_(p),
        limits_(limits),
        transitions_(m, p),
        timeline_(m, p, transitions_),
        index_(transitions_, timeline_.endless()),
        looks_ahead_(
            looks == foresight::used
            && (index_.has_writes() || timeline_.endless().size() > 2 * endless_index::few)),
        set_words_((timeline_.slot_count() + 63) / 64),
        width_(set_words_ + (timeline_.endless().size() + 3) / 4),
        seen_(set_words_, width_ - set_words_),
        words_(width_, 0),
        state_(transitions_.initial()) {}

  search_outcome run() {
    if (arrive()) return finish(verdict::valid);
    push();
    while (!stack_.empty()) {
      if (out_of_limits()) return finish(verdict::unknown);
      restore();
      if (!take_next_choice()) {
        leave();
        continue;
      }
      const std::size_t ordered = order_.size();
      if (arrive()) return finish(verdict::valid);
      if (order_.size() > ordered) endless_before_.reset();  // an operation has observed its effect
      if (hopeless()) {
        note_stuck();
      } else if (seen_.visit((std::uint64_t{at_} << 32U) | state_, words_)) {
        push();
      }
    }
    return finish(verdict::invalid);
  }

  /// Whether chains were skipped. If so, only the verdict "valid" is certain.
  [[nodiscard]] bool has_skipped() const { return has_skipped_; }

 private:
  // A step that puts an operation that never returned into the order.
  struct endless_step {
    state_number before;
    class_number kind;
  };

  // A point where the order has to branch. The set and the counts are in `saved_`.
  struct frame {
    std::uint32_t at;
    state_number state;
    std::uint32_t choice;
    std::uint32_t order_size;
    std::optional<endless_step> by;  // the step that led here, unless something was observed since
  };

  [[nodiscard]] bool in_order(std::uint32_t slot) const {
    return ((words_[slot / 64] >> (slot % 64)) & 1U) != 0;
  }
  void set_bit(std::uint32_t slot) { words_[slot / 64] |= std::uint64_t{1} << (slot % 64); }
  void clear_bit(std::uint32_t slot) { words_[slot / 64] &= ~(std::uint64_t{1} << (slot % 64)); }
  [[nodiscard]] std::size_t used(std::size_t endless) const {
    return (words_[set_words_ + endless / 4] >> (endless % 4 * 16)) & 0xffffU;
  }

  // Advances past the returns of operations that are already in the order. Returns true at the end
  // of the history; otherwise the next return needs a decision.
  bool arrive() {
    for (; at_ < timeline_.length(); ++at_) {
      const auto open = timeline_.open(at_);
      if (!in_order(open.front().slot)) {
        observe(open);
        if (!in_order(open.front().slot)) return false;
      }
      clear_bit(open.front().slot);
    }
    return true;
  }

  // Puts read-only operations that fit the state into the order at once, which never loses a
  // solution.
  void observe(std::span<const open_operation> open) {
    for (const open_operation& o : open) {
      if (!o.observes || in_order(o.slot)) continue;
      if (transitions_.step(state_, o.kind) != state_) continue;
      set_bit(o.slot);
      order_.push_back(o.number);
    }
  }

  bool hopeless() {
    if (looks_ == foresight::none) return false;
    waiting_.clear();
    for (const open_operation& o : timeline_.open(at_))
      if (!in_order(o.slot)) waiting_.push_back(o.number);
    return model_.hopeless(transitions_.state(state_), {timeline_.position(at_), waiting_});
  }

  void push() {
    note_stuck();
    stack_.push_back({at_, state_, 0, static_cast<std::uint32_t>(order_.size()), endless_before_});
    saved_.insert(saved_.end(), words_.begin(), words_.end());
  }
  void restore() {
    const frame& f = stack_.back();
    at_ = f.at;
    state_ = f.state;
    order_.resize(f.order_size);
    common_ = std::min(common_, order_.size());
    std::copy(saved_.end() - static_cast<std::ptrdiff_t>(width_), saved_.end(), words_.begin());
  }
  void leave() {
    stack_.pop_back();
    saved_.resize(saved_.size() - width_);
  }

  // Puts the next candidate into the order. If the operation that returns next does not fit, those
  // that enable it come first; then the others by their return; then those that never return.
  bool take_next_choice() {
    frame& f = stack_.back();
    const auto open = timeline_.open(at_);
    const auto tries = timeline_.tries(at_);
    const auto& endless = timeline_.endless();
    const std::size_t all = open.size() + endless.size();
    const class_number wanted = open.front().kind;
    const bool fits = transitions_.step(state_, wanted) != transitions::impossible;
    if (fits && f.choice < all) f.choice = static_cast<std::uint32_t>(all);
    while (f.choice < 2 * all) {
      const bool early = f.choice < all;
      std::size_t next = f.choice % all;
      if (next >= open.size()) next = open.size() + next_endless(next - open.size());
      f.choice = static_cast<std::uint32_t>((early ? 0 : all) + std::min(next + 1, all));
      if (next == all) continue;
      const bool returns = next < open.size();
      if (!returns && !is_left(next - open.size())) continue;
      const std::size_t i = returns ? tries[next] : next;
      if (!fits
          && makes_way(returns ? open[i].kind : endless[i - open.size()].kind, wanted) != early)
        continue;
      if (returns ? take(open[i]) : take_endless(endless[i - open.size()], i - open.size()))
        return true;
    }
    return false;
  }
  // Returns the first class from `from` on that some operation may need now; else the number of
  // classes.
  std::size_t next_endless(std::size_t from) {
    if (!looks_ahead_) return from;
    std::size_t first = timeline_.endless().size();
    const auto consider = [&](const endless_index::positions& some) {
      const auto found = std::lower_bound(some.begin(), some.end(), from);
      if (found != some.end()) first = std::min<std::size_t>(first, *found);
    };
    consider(index_.possible_in(state_));
    if (!index_.has_writes() || stack_.back().by) return first;  // a write would undo that step
    consider(index_.writes_before_endless());
    for (const open_operation& o : timeline_.open(at_)) {
      if (!in_order(o.slot) && !transitions_.overwrites(o.kind))
        consider(index_.writes_before(o.kind));
    }
    return first;
  }
  bool makes_way(class_number kind, class_number wanted) {
    const state_number next = transitions_.step(state_, kind);
    return next != transitions::impossible
           && transitions_.step(next, wanted) != transitions::impossible;
  }
  bool take(const open_operation& o) {
    if (in_order(o.slot)) return false;
    if (o.alike_slot != o.slot && !in_order(o.alike_slot)) return false;
    const state_number next = transitions_.step(state_, o.kind);
    if (next == transitions::impossible || without_endless(o.kind, next)) return false;
    endless_before_.reset();
    state_ = next;
    set_bit(o.slot);
    order_.push_back(o.number);
    return true;
  }
  // Whether this branch is redundant. An operation that never returned may take effect at any later
  // time. So it need not directly precede one that reaches the same state without it, or one that
  // it could follow as well: another branch finds all that this one could.
  bool without_endless(class_number kind, state_number next) {
    const auto& by = stack_.back().by;
    return by && !needs(*by, kind, next);
  }
  // Whether an operation of `kind`, which leads to `next` right after `by`, depends on `by`.
  bool needs(const endless_step& by, class_number kind, state_number next) {
    const state_number instead = transitions_.step(by.before, kind);
    if (instead == transitions::impossible) return true;
    return instead != next && transitions_.step(instead, by.kind) != next;
  }
  // Whether any operation needs the step `by`, which leads to `state`. Checking now saves a
  // configuration.
  bool leads_on(const endless_step& by, state_number state, unsigned depth) {
    for (const open_operation& o : timeline_.open(at_)) {
      if (in_order(o.slot) || transitions_.overwrites(o.kind)) continue;
      const state_number next = transitions_.step(state, o.kind);
      if (next != transitions::impossible && needs(by, o.kind, next)) return true;
    }
    const endless_index::positions& followers = index_.possible_in(state);
    if (followers.size() > endless_index::few) {
      has_skipped_ = has_skipped_ || chains_ == endless_chains::skipped;
      return chains_ == endless_chains::tried;
    }
    return std::any_of(followers.begin(), followers.end(), [&](std::uint32_t i) {
      const class_number kind = timeline_.endless()[i].kind;
      if (!is_left(i)) return false;
      const state_number next = transitions_.step(state, kind);
      if (next == transitions::impossible || next == state) return false;
      return depth == 0 || leads_on({state, kind}, next, depth - 1);
    });
  }
  // Whether an operation of class `i` has been called, and is not in the order yet.
  [[nodiscard]] bool is_left(std::size_t i) const {
    const std::vector<std::uint32_t>& numbers = timeline_.endless()[i].numbers;
    const std::size_t count = used(i);
    return count < numbers.size() && count < 0xffffU
           && part_.at(numbers[count]).call <= timeline_.position(at_);
  }
  bool take_endless(const endless_class& c, std::size_t i) {
    const std::size_t count = used(i);
    const state_number next = transitions_.step(state_, c.kind);
    if (next == transitions::impossible || next == state_) return false;
    const auto& by = stack_.back().by;
    if (by && transitions_.step(by->before, c.kind) == next)
      return false;  // the previous step was unnecessary
    if (looks_ahead_ && !leads_on({state_, c.kind}, next, lookahead_depth)) return false;
    endless_before_ = endless_step{state_, c.kind};
    state_ = next;
    words_[set_words_ + i / 4] += std::uint64_t{1} << (i % 4 * 16);
    order_.push_back(c.numbers[count]);
    return true;
  }

  void note_stuck() {
    if (!deepest_known_ || at_ > deepest_) {
      deepest_known_ = true;
      deepest_ = at_;
      best_order_.resize(common_);
      best_order_.insert(
          best_order_.end(), order_.begin() + static_cast<std::ptrdiff_t>(common_), order_.end());
      common_ = order_.size();
      stuck_states_.clear();
    }
    if (at_ != deepest_ || stuck_states_.size() >= states_shown_max) return;
    if (std::find(stuck_states_.begin(), stuck_states_.end(), state_) == stuck_states_.end())
      stuck_states_.push_back(state_);
  }

  [[nodiscard]] bool out_of_limits() {
    // A search that skips chains leaves half of the budget to the full search.
    if (seen_.size() >= limits_.configurations / (has_skipped_ ? 2 : 1)) return true;
    if (transitions_.size() >= limits_.steps) return true;
    constexpr std::size_t rounds = 1024;  // between looks at the clock, which may be a system call
    return ++round_ % rounds == 0 && limits_.stop && limits_.stop();
  }

  search_outcome finish(verdict answer) {
    search_outcome result;
    result.answer = answer;
    result.configurations = seen_.size();
    const auto& order = answer == verdict::valid ? order_ : best_order_;
    result.order.assign(order.begin(), order.end());
    if (answer == verdict::valid || !deepest_known_) return result;
    result.reached = deepest_;
    result.stuck = timeline_.open(deepest_).front().number;
    for (const state_number s : stuck_states_)
      result.states.push_back(transitions_.state(s));
    return result;
  }

  model& model_;
  foresight looks_;
  endless_chains chains_;
  const part& part_;
  const search_limits& limits_;
  transitions transitions_;
  timeline timeline_;
  endless_index index_;
  bool looks_ahead_;
  bool has_skipped_ = false;
  std::size_t set_words_, width_;
  configurations seen_;

  std::uint32_t at_ = 0;              // the return that comes next
  std::vector<std::uint64_t> words_;  // bit set of the open operations in the order, then counts
  state_number state_;
  std::optional<endless_step> endless_before_;
  std::vector<std::uint32_t> order_;
  std::vector<frame> stack_;
  std::vector<std::uint64_t> saved_;
  std::vector<std::uint32_t> waiting_;
  std::size_t round_ = 0;

  bool deepest_known_ = false;
  std::uint32_t deepest_ = 0;
  std::vector<std::uint32_t> best_order_;
  std::size_t common_ = 0;  // length of the common prefix of `order_` and `best_order_`
  std::vector<state_number> stuck_states_;
};

}  // namespace

search_outcome search(model& m, const part& p, const search_limits& limits, foresight looks) {
  if (looks == foresight::used) {
    m.study(p);
  } else {
    m.forget();
  }
  search_limits rest = limits;
  {
    // Most orders need no chains, and looking for them is quadratic in the number of endless
    // classes.
    searcher quick{m, p, limits, looks, endless_chains::skipped};
    search_outcome outcome = quick.run();
    if (outcome.answer == verdict::valid || !quick.has_skipped()) return outcome;
    if (outcome.answer == verdict::unknown && limits.stop && limits.stop()) return outcome;
    rest.configurations -= std::min(rest.configurations, outcome.configurations);
  }
  search_outcome outcome = searcher{m, p, rest, looks, endless_chains::tried}.run();
  outcome.configurations += limits.configurations - rest.configurations;
  return outcome;
}

}  // namespace atomix::checker
