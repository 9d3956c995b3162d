// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/scheduler/scheduler.hpp"

#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/kernel/signals.hpp"
#include "sim/guest/tracing/processor.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

// Runtimes such as Erlang's yield some hundred times before they sleep.
constexpr int yields_per_poll = 128;

// The most that a yield, or a call that finds nothing, costs. A loop may also work between two.
constexpr moment longest_idle_call = 32 * microsecond;

// If no other thread wakes up within this time, a busy wait counts as endless.
constexpr moment longest_busy_wait = 20 * second;

constexpr std::int64_t free_clock_reads = 200;

word number_of_call(thread& t) {
  return static_cast<word>(t.real->registers().orig_rax);
}

template <class Act>
word result_of(const Act& act) {
  try {
    return act();
  } catch (const call_error& refused) {
    return -refused.number;
  }
}

// These results say where memory lies, or how many files the host has. Runs agree without that.
bool is_hashed(word number) {
  return number != SYS_mmap && number != SYS_mremap && number != SYS_shmat
         && number != SYS_getdents64;
}

// Returns as how many yields a call counts that has found nothing to do.
int yields_of_idle_call(word number, word result) {
  constexpr std::array polls{
      SYS_poll,
      SYS_ppoll,
      SYS_select,
      SYS_pselect6,
      SYS_epoll_wait,
      SYS_epoll_pwait,
      SYS_epoll_pwait2};
  if (result == -EAGAIN || (result == 0 && number == SYS_wait4)) return 1;
  return result == 0 && std::ranges::contains(polls, number) ? yields_per_poll : 0;
}

// Two threads may wake each other while both spin, so that time hardly passes. After a long streak
// of busy waits, each one therefore costs a pause. Returns its end, or `never` if there is none.
moment end_of_pause(busy_streak& streak, moment now) {
  constexpr int free_waits = 250;
  constexpr int doublings_max = 7;
  const moment forgiven = (now - streak.resumed) / (10 * millisecond);
  streak.waits = 1 + static_cast<int>(std::max<moment>(streak.waits - forgiven, 0));
  const int doublings = std::min(streak.waits - free_waits, doublings_max);
  streak.resumed = doublings < 0 ? now : now + (millisecond << doublings);
  return doublings < 0 ? never : streak.resumed;
}

std::string text_of_result(word result) {
  if (result <= call_waits) return "?";
  if (result < 0) return absl::StrCat("-1 ", ::strerrorname_np(static_cast<int>(-result)));
  return result < word{1} << 32U ? std::to_string(result) : absl::StrFormat("%#x", result);
}

}  // namespace

scheduler::scheduler(node_state& node)
    : node_(node), switches_one_in_(std::uint64_t{1} << node.setup.rng.below(6)) {}

bool scheduler::step() {
  node_.clock.set_day_ahead(node_.setup.day_ahead());
  const moment idle_since = node_.clock.now();
  node_.clock.advance_to(node_.setup.monotonic());
  delay_ += std::max<moment>(std::min(delayed_until_, node_.clock.now()) - idle_since, 0);
  const std::vector<std::shared_ptr<thread>> all = node_.threads;
  if (all.empty()) return false;
  const auto last = to_size(std::ranges::find(all, last_, &thread::id) - all.begin());
  if (last < all.size() && !node_.setup.rng.chance(1, switches_one_in_) && try_step(*all[last]))
    return true;
  const std::size_t first = node_.setup.rng.below(all.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    thread& next = *all[(first + i) % all.size()];
    if (!try_step(next)) continue;
    last_ = next.id;
    return true;
  }
  for (const std::shared_ptr<thread>& each : all)
    each->preempted_until = 0;
  // An attempt that failed may still have moved bytes through a pipe.
  return std::ranges::any_of(all, [this](const auto& each) { return try_step(*each); })
         || unpark_threads();
}

// All other threads wait. A busy wait may be over if one of them has run, or will soon.
bool scheduler::unpark_threads() {
  bool has_unparked = false;
  for (const std::shared_ptr<thread>& each : node_.threads) {
    if (!each->spin.is_parked) continue;
    each->spin.is_parked = each->spin.other_stops == counts_.stops - counts_.busy_waits;
    has_unparked = has_unparked || !each->spin.is_parked;
    if (each->spin.is_parked && next_deadline() > node_.clock.after(longest_busy_wait))
      throw spinning_guest{describe_with_stack(*each)};
  }
  return has_unparked;
}

moment scheduler::end_of_first_hold() const {
  moment first = never;
  for (const std::shared_ptr<thread>& each : node_.threads)
    if (each->late && each->late->is_hold) first = std::min(first, each->late->until);
  return first;
}

void scheduler::park(thread& t) {
  constexpr int rounds_max = 100;
  if (t.spin.rounds == rounds_max) throw spinning_guest{describe_with_stack(t)};
  // It may well spin for as long as another thread is late.
  const bool counts =
      std::ranges::none_of(node_.threads, [](const auto& each) { return each->late.has_value(); });
  t.spin = {t.spin.rounds + (counts ? 1 : 0), counts_.stops - ++counts_.busy_waits, true};
  // Finding a busy wait is slow, so the thread waits for the end of the first hold.
  moment release = end_of_first_hold();
  if (release == never) release = end_of_pause(t.streak, node_.clock.now());
  if (release != never) t.late = {node_.clock.now(), release};
}

bool scheduler::try_step(thread& t) {
  if (t.has_ended || t.owner->own.is_stopped) return false;
  constexpr std::uint64_t stops_while_parked = 1'000;
  if (t.spin.is_parked
      && counts_.stops - counts_.busy_waits < t.spin.other_stops + stops_while_parked)
    return false;
  if (counts_.stops < t.preempted_until) return false;
  if (t.late && node_.clock.now() < t.late->until) return false;
  node_.serving = &t;
  if (t.late) end_delay(t);
  std::optional<siginfo_t> signal;
  if (t.is_at_call) {
    const bool has_waited = t.waiting.has_value();
    const word number = number_of_call(t);
    const word result = has_waited ? continue_call(t, signal) : begin_call(t);
    if (result == call_waits) return !has_waited || t.has_ended || t.owner->own.is_stopped;
    if (t.has_ended) return true;
    if (result == call_passes) {
      run(t, true);
      return true;
    }
    if (!signal && t.mask_after_call) t.mask = *std::exchange(t.mask_after_call, std::nullopt);
    if (!signal && delays_return(t, number, result)) return true;
  }
  if (!signal) signal = take_signal_to_handle(t);
  if (signal) {
    const user_regs_struct interrupted = t.real->registers();
    enter_handler(t, *signal);
    ends_.after_signal(t, signal->si_signo, interrupted);
  }
  if (!t.has_ended && !t.owner->own.is_stopped) run(t, false);
  return true;
}

word scheduler::begin_call(thread& t) {
  const word number = number_of_call(t);
  const call_model* const model = call_table::of_linux().find(number);
  const bool reads_clock =
      number == SYS_clock_gettime || number == SYS_gettimeofday || number == SYS_time;
  counts_.stops_for_clock += reads_clock ? 1 : 0;
  const int yields_before = t.yields;
  const moment most = reads_clock ? never : longest_idle_call;
  charge(t, reads_clock ? yields_per_poll : number == SYS_sched_yield ? 1 : 0, most);
  node_.mix(to_size(t.id) << 32U ^ static_cast<std::uint64_t>(number));
  const pid_t id = t.id;
  if (node_.setup.show_call) {
    const std::string arguments =
        model == nullptr || model->show_arguments == nullptr ? "" : model->show_arguments(t);
    shown_[id] = absl::StrCat("[", id, "] ", call_table::name_of(number), "(", arguments, ")");
  }
  ends_.before_call(t, number);
  if (model == nullptr) ++node_.missing_calls[call_table::name_of(number)];
  const word result = model == nullptr ? -ENOSYS : result_of([&] { return model->handle(t); });
  ends_.after_call(t, result);
  if (is_hashed(number)) node_.mix(static_cast<std::uint64_t>(result));
  if (node_.setup.show_call) {
    const bool waits = result == call_waits || !node_.syncs_of_call.empty();
    node_.setup.show_call(shown_[id] + (waits ? " waits" : " = " + text_of_result(result)));
  }
  if (const int yields = yields_of_idle_call(number, result); yields != 0) {
    t.yields = yields_before;
    charge(t, yields, most);
  }
  if (result != call_waits) finish_call(t, result);
  return result;
}

word scheduler::continue_call(thread& t, std::optional<siginfo_t>& signal) {
  const waiting_call& call = *t.waiting;
  word result = result_of([&] {
    if (const std::optional<word> ready = call.attempt()) return *ready;
    if (deadline_of(call) <= node_.clock.now()) return call.at_deadline;
    signal = take_signal_to_handle(t);
    return !signal ? call_waits : call.interrupt ? call.interrupt() : -EINTR;
  });
  if (result == call_waits) return result;
  node_.mix(static_cast<std::uint64_t>(result));
  if (node_.setup.show_call) node_.setup.show_call(shown_[t.id] + " = " + text_of_result(result));
  if (signal && result == -EINTR && call.restarts
      && (t.owner->action(signal->si_signo).flags & SA_RESTART) != 0) {
    t.real->registers().rip -= 2;  // the size of `syscall`
    result = number_of_call(t);
  }
  finish_call(t, result);
  return result;
}

void scheduler::finish_call(thread& t, word result) {
  t.is_at_call = false;
  t.waiting.reset();
  t.futex.reset();
  if (!t.has_ended && result > call_waits)
    t.real->registers().rax = static_cast<std::uint64_t>(result);
}

// Both delays are drawn on a logarithmic scale: 16 µs to 32 ms, or 1 to 64 calls of other threads.
bool scheduler::delays_return(thread& t, word number, word result) {
  kernel_setup& setup = node_.setup;
  const auto happens = [&setup](std::uint64_t one_in) {
    return one_in != 0 && setup.rng.chance(1, one_in);
  };
  const moment now = node_.clock.now();
  if (!node_.syncs_of_call.empty()) {
    delay(t, {now, now + setup.draw_sync_time(), std::exchange(node_.syncs_of_call, {})});
  } else if (const std::optional<moment> held = holds_.after_call(t, number, result)) {
    delay(t, {now, now + *held, {}, true});
  } else if (happens(setup.rules.late_one_in)) {
    const moment by = 16 << setup.rng.below(12);
    delay(t, {now, now + by * microsecond});
    if (setup.show_call) setup.show_call(absl::StrCat("[", t.id, "] is late by ", by, " µs"));
  } else if (node_.threads.size() > 1 && happens(setup.rules.preempted_one_in)) {
    t.preempted_until = counts_.stops + (std::uint64_t{1} << setup.rng.below(7));
  } else {
    return false;
  }
  return true;
}

// A part of each sync is the guest's own time. Otherwise a loop of syncs would never reach a limit.
void scheduler::delay(thread& t, late_return late) {
  const moment own_part = late.syncs.empty() ? 0 : millisecond;
  delayed_until_ = std::max(delayed_until_, late.until - own_part);
  t.late = std::move(late);
}

void scheduler::end_delay(thread& t) {
  const late_return ended = std::exchange(t.late, std::nullopt).value();
  if (ended.syncs.empty()) return;
  const word result = result_of([&] {
    for (const std::function<void()>& end_sync : ended.syncs) {
      node_.setup.before_sync(ended.until - ended.since);
      end_sync();
    }
    return static_cast<word>(t.real->registers().rax);
  });
  node_.mix(static_cast<std::uint64_t>(result));
  if (node_.setup.show_call) node_.setup.show_call(shown_[t.id] + " = " + text_of_result(result));
  finish_call(t, result);
}

// Calls cost virtual time, so that polling ends. A thread that only polls pays more and more.
void scheduler::charge(thread& t, int yields, moment most) {
  constexpr int free_polls = 8;
  constexpr int doublings_max = 10;
  t.yields =
      yields == 0 ? 0 : std::min(t.yields + yields, (free_polls + doublings_max) * yields_per_poll);
  const moment cost =
      std::min(most, microsecond << std::max(0, t.yields / yields_per_poll - free_polls));
  t.cpu_time += cost;
  t.owner->own.cpu_time += cost;
  node_.clock.advance_to(node_.clock.now() + cost);
}

void scheduler::run(thread& t, bool passes_call) {
  clock_page& page = node_.pages.clock();
  page = {node_.clock.now(), node_.clock.time_of_day() - node_.clock.now(), free_clock_reads};
  holds_.before_run(t);
  const spin_limit limit{node_.setup.cpu_limit, [this] { return end_of_first_hold() != never; }};
  stop_kind stop = t.real->resume(passes_call, limit);
  thread_holds::trap trap;
  while (stop == stop_kind::fault && (trap = holds_.on_fault(t)).is_breakpoint && !trap.held_for)
    stop = t.real->resume(false, limit);
  const std::int64_t reads =
      free_clock_reads - std::clamp<std::int64_t>(page.reads_left, 0, free_clock_reads);
  ++counts_.stops;
  counts_.clock_reads += to_size(reads);
  node_.clock.advance_to(node_.clock.now() + reads * clock_page::cost_of_read_ns);
  if (t.has_ended) return;
  if (stop == stop_kind::spinning) throw spinning_guest{describe_with_stack(t)};
  t.is_at_call = stop == stop_kind::call;
  if (stop == stop_kind::busy_wait) return park(t);
  t.spin = {};
  if (trap.held_for) delay(t, {node_.clock.now(), node_.clock.after(*trap.held_for), {}, true});
  if (t.is_at_call || trap.held_for) return;
  const emulated instruction = emulate_instruction(*t.real, node_.clock.now(), node_.setup.rng);
  counts_.stops_for_clock += instruction == emulated::clock ? 1 : 0;
  charge(t, instruction == emulated::clock, never);
  if (instruction != emulated::nothing || t.has_ended) return;
  const siginfo_t fault = t.real->fault();
  const user_regs_struct interrupted = t.real->registers();
  deliver_fault(t, fault);
  ends_.after_signal(t, fault.si_signo, interrupted);
}

moment scheduler::deadline_of(const waiting_call& call) const {
  return call.is_time_of_day ? node_.clock.monotonic_of(call.deadline) : call.deadline;
}

moment scheduler::next_deadline() const {
  moment first = node_.clock.next_expiry();
  for (const std::shared_ptr<thread>& each : node_.threads) {
    if (each->owner->own.is_stopped) continue;
    if (each->waiting) first = std::min(first, deadline_of(*each->waiting));
    if (each->late) first = std::min(first, each->late->until);
  }
  return first;
}

}  // namespace atomix::guest
