// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/bench/load.hpp"

#include "resources/counter/counter.hpp"
#include "resources/map/map.hpp"

#include "raft/base/prng.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <atomic>
#include <deque>
#include <memory>
#include <thread>

#include "tools/cli/bench/process_usage.hpp"

namespace atomix::tools {
namespace {

using steady = std::chrono::steady_clock;
using table = map<>;

constexpr const char* table_name = "bench";
// A session gives up after this many failures in a row.
constexpr std::uint64_t failures_in_a_row_max = 1000;

std::string key_of(std::uint64_t number) {
  return absl::StrFormat("k%08d", number);
}

counter counter_of(const std::shared_ptr<invoker>& session, std::uint64_t number) {
  return counter{session, absl::StrCat(table_name, " ", number)};
}

bench_operation write_of(const client& c, const load_options& options) {
  if (!options.counters) return options.write == nullptr ? bench_operation{} : options.write(c);
  return [session = c.session()](std::uint64_t number, std::function<void(bool)> done) {
    counter_of(session, number).increment_and_get().then(tells(std::move(done)));
  };
}

struct schedule {
  steady::time_point begin;  // the start of the measured time
  steady::time_point end;
};

// One session's share of the load. After `start`, only its session's thread touches it, until
// `done`.
class lane : public std::enable_shared_from_this<lane> {
 public:
  lane(const client& c, const load_options& options, schedule when, std::uint64_t seed)
      : table_(c.get<table>(table_name)),
        options_(options),
        when_(when),
        random_(seed),
        value_(options.value_bytes, 'v'),
        write_(write_of(c, options)) {}

  void start(std::size_t outstanding) {
    wanted_ = outstanding;
    // The first answer brings the loop to the session's thread.
    table_.get(key_of(0), consistency::local).then([self = shared_from_this()](const auto&) {
      self->fill_up();
    });
  }
  [[nodiscard]] bool done() const { return done_; }
  [[nodiscard]] const histogram& latencies() const { return latencies_; }
  [[nodiscard]] const histogram& in_snapshot() const { return in_snapshot_; }
  void note_snapshot(bool in_progress) { is_in_snapshot_ = in_progress; }
  [[nodiscard]] std::uint64_t errors() const { return errors_; }

 private:
  // Starts operations up to the limit. A call that completes at once does not re-enter it; the loop
  // starts its successor.
  void fill_up() {
    if (filling_) return;
    filling_ = true;
    while (outstanding_ < wanted_ && !ending_) {
      if (steady::now() >= when_.end || failures_in_a_row_ > failures_in_a_row_max) {
        ending_ = true;
      } else {
        begin_one();
      }
    }
    filling_ = false;
    if (ending_ && outstanding_ == 0) done_ = true;
  }

  void begin_one() {
    ++outstanding_;
    const std::uint64_t drawn = random_.below(2 * options_.keys);
    const std::string key = key_of(drawn / 2);
    const bool write =
        options_.kind == load_kind::write || (options_.kind == load_kind::mixed && drawn % 2 == 0);
    if (write_) {
      return write_(drawn / 2, [self = shared_from_this(), started = steady::now()](bool ok) {
        self->complete(started, ok);
      });
    }
    const auto completed = [self = shared_from_this(),
                            started = steady::now()](const auto& result) {
      self->complete(started, result.ok());
    };
    if (write) {
      table_.set(key, value_).then(completed);
    } else {
      table_.get(key).then(completed);
    }
  }

  void complete(steady::time_point started, bool ok) {
    const auto now = steady::now();
    --outstanding_;
    failures_in_a_row_ = ok ? 0 : failures_in_a_row_ + 1;
    if (now >= when_.begin && now < when_.end) {
      if (ok) {
        (is_in_snapshot_ ? in_snapshot_ : latencies_)
            .add(static_cast<std::uint64_t>((now - started) / std::chrono::nanoseconds{1}));
      } else {
        ++errors_;
      }
    }
    fill_up();
  }

  const table table_;
  const load_options options_;
  const schedule when_;
  prng random_;
  const std::string value_;
  const bench_operation write_;
  std::size_t wanted_ = 0;
  std::size_t outstanding_ = 0;
  std::uint64_t failures_in_a_row_ = 0;
  bool filling_ = false;
  bool ending_ = false;
  histogram latencies_;
  histogram in_snapshot_;
  std::atomic<bool> is_in_snapshot_{false};
  std::uint64_t errors_ = 0;
  std::atomic<bool> done_{false};
};

// Writes every key once, so that reads find something.
absl::Status fill(const client& c, const load_options& options) {
  const auto t = c.get<table>(table_name);
  const std::string value(options.value_bytes, 'v');
  std::deque<future<void>> pending;
  absl::Status all;
  const auto take_oldest = [&] {
    all.Update(pending.front().get());
    pending.pop_front();
  };
  for (std::uint64_t i = 0; i < options.keys && all.ok(); ++i) {
    pending.push_back(
        options.counters ? counter_of(c.session(), i).set(1) : t.set(key_of(i), value));
    if (pending.size() >= 256) take_oldest();
  }
  while (!pending.empty())
    take_oldest();
  return all;
}

}  // namespace

std::span<const type_to_measure> types_to_measure() {
#define ATOMIX_ENTRY(type) {#type, type##_command::bench_write},
  static constexpr type_to_measure all[] = {ATOMIX_FOR_EACH_RESOURCE_TYPE(ATOMIX_ENTRY)};
#undef ATOMIX_ENTRY
  return all;
}

absl::StatusOr<load_result> run_load(
    const std::vector<client>& clients, const load_options& options) {
  if (options.write == nullptr) {
    if (absl::Status filled = fill(clients.front(), options); !filled.ok()) return filled;
  }
  schedule when;
  when.begin = steady::now() + options.warmup;
  when.end = when.begin + options.time;
  std::vector<std::shared_ptr<lane>> lanes;
  for (std::size_t i = 0; i < clients.size(); ++i) {
    auto one = std::make_shared<lane>(clients[i], options, when, i + 1);
    // The first sessions get the remainder.
    const std::size_t share =
        options.outstanding / clients.size() + (i < options.outstanding % clients.size() ? 1 : 0);
    if (share == 0) continue;
    one->start(share);
    lanes.push_back(std::move(one));
  }
  load_result result;
  std::this_thread::sleep_until(when.begin);
  const double cpu_before = cpu_seconds(options.pids);
  while (options.in_snapshot && steady::now() < when.end) {
    const bool in_progress = options.in_snapshot();
    for (const auto& one : lanes)
      one->note_snapshot(in_progress);
    std::this_thread::sleep_for(std::chrono::milliseconds{100});
  }
  std::this_thread::sleep_until(when.end);
  result.server_cpu_seconds = cpu_seconds(options.pids) - cpu_before;
  result.server_memory_bytes = resident_bytes(options.pids);
  result.seconds = std::chrono::duration<double>(options.time).count();
  const auto deadline = when.end + std::chrono::seconds{15};
  for (const auto& one : lanes) {
    while (!one->done() && steady::now() < deadline)
      std::this_thread::sleep_for(std::chrono::milliseconds{2});
    if (!one->done())
      return absl::DeadlineExceededError("Operations are still unanswered after 15 s.");
    result.latencies.add(one->latencies());
    result.in_snapshot.add(one->in_snapshot());
    result.errors += one->errors();
  }
  return result;
}

}  // namespace atomix::tools
