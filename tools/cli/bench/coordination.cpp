// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/bench/coordination.hpp"

#include "command_line/output.hpp"

#include "resources/lock/lock.hpp"
#include "resources/store/store.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <atomic>
#include <csignal>

#include "tools/cli/bench/repetition.hpp"

namespace atomix::tools {
namespace {

constexpr std::uint64_t page_keys = 500;

std::atomic<bool> was_signalled{false};

bool is_interrupted() {
  return was_signalled;
}

// The clients' threads run already, so it is too late for `stop_signals`.
void catch_first_signal() {
  struct sigaction action{};
  action.sa_handler = [](int) {
    was_signalled = true;
  };
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_RESTART);
  for (const int each : {SIGINT, SIGTERM})
    ::sigaction(each, &action, nullptr);
}

// One write, which is done when it has its reply and all watchers have its event.
struct watched_write {
  std::atomic<std::size_t> awaited{0};
  work_done done;

  void count_down() {
    if (--awaited == 0) std::exchange(done, nullptr)(absl::OkStatus());
  }
};

void list_from(
    const store<>& from,
    const std::string& first,
    read_options options,
    std::uint64_t left,
    const work_done& done) {
  const auto go_on = [=](const absl::StatusOr<store_range<>>& page) {
    if (!page.ok()) return done(page.status());
    const std::uint64_t rest = left - page->entries.size();
    if (!page->more)
      return done(rest == 0 ? absl::OkStatus() : absl::DataLossError("The list has another size."));
    list_from(from, page->entries.back().key + '\0', {page->revision, options.limit}, rest, done);
  };
  from.range(key_range::between(first, "/bench/l"), options).then(go_on);
}

// What one kind of work needs in the cluster, and its loops.
class prepared_work {
 public:
  prepared_work(const std::vector<client>& clients, const load_options& options)
      : clients_(clients), options_(options) {}

  // All clients contend for one lock, and release it at once.
  absl::Status contend() {
    for (std::size_t i = 0; i < options_.outstanding; ++i)
      loops_.emplace_back(std::bind_front(take_turn, clients_[i].get<lock>(name_).temporary()));
    return absl::OkStatus();
  }
  static void take_turn(const lock& one, const work_done& done) {
    one.acquire().then([one, done](const absl::StatusOr<lock_grant>& granted) {
      if (!granted.ok()) return done(granted.status());
      one.release().then([done](const auto& released) { done(released.status()); });
    });
  }

  absl::Status renew() {
    for (std::size_t i = 0; i < options_.outstanding; ++i) {
      const absl::StatusOr<lease_id> id = store_of(i).grant(std::chrono::minutes{1}).get();
      if (!id.ok()) return id.status();
      loops_.emplace_back(std::bind_front(renew_once, store_of(i), *id));
    }
    return absl::OkStatus();
  }
  static void renew_once(const store<>& in, lease_id id, const work_done& done) {
    in.renew(id).then([done](const absl::StatusOr<bool>& is_there) {
      done(is_there.value_or(true) ? is_there.status() : absl::NotFoundError("A lease has ended."));
    });
  }

  // Each loop writes its own key, if that is unchanged since its last write.
  absl::Status write_guarded() {
    for (std::size_t i = 0; i < options_.outstanding; ++i) {
      const auto last = std::make_shared<store_revision>(0);
      loops_.emplace_back(std::bind_front(write_once, store_of(i), absl::StrCat(i), value_, last));
    }
    return absl::OkStatus();
  }
  static void write_once(
      const store<>& in,
      const std::string& key,
      const std::string& value,
      const std::shared_ptr<store_revision>& last,
      const work_done& done) {
    const auto note = [last, done](const absl::StatusOr<txn_result<>>& result) {
      if (!result.ok()) return done(result.status());
      *last = result->revision;
      done(result->succeeded ? absl::OkStatus() : absl::AbortedError("A guard did not hold."));
    };
    in.txn().when(stored_key(key).modified() == *last).put(key, value).commit().then(note);
  }

  absl::Status list_whole() { return list(0); }
  absl::Status list_pages() { return list(page_keys); }

  absl::Status watch() {
    const auto write = std::make_shared<watched_write>();
    for (std::size_t i = 0; i < options_.outstanding; ++i)
      watches_.push_back(store_of(i).watch("key", [write](const auto&) { write->count_down(); }));
    loops_.emplace_back([write, in = store_of(0), value = value_, watchers = watches_.size()](
                            const work_done& done) {
      write->done = done;
      write->awaited = watchers + 1;
      in.put("key", value).then([write](const absl::StatusOr<store_revision>& put) {
        put.ok() ? write->count_down() : std::exchange(write->done, nullptr)(put.status());
      });
    });
    absl::Status all;
    for (const store_watch& each : watches_)
      all.Update(each.ready().get().status());
    return all;
  }

  // Each client holds a lock of its own.
  absl::Status idle() {
    std::vector<future<lock_grant>> asked;
    asked.reserve(clients_.size());
    for (const client& each : clients_)
      asked.push_back(idle_lock(each, asked.size()).acquire());
    for (const future<lock_grant>& each : asked) {
      const absl::StatusOr<lock_grant> granted = each.get();
      if (!granted.ok()) return granted.status();
      held_.push_back(*granted);
    }
    return absl::OkStatus();
  }

  [[nodiscard]] const std::vector<work_loop>& loops() const { return loops_; }

  /// Leaves nothing in the cluster. Returns how many idle clients had lost their locks.
  std::uint64_t clean_up() {
    watches_.clear();
    if (has_store_) remove_store();
    std::vector<future<bool>> released;
    released.reserve(held_.size());
    for (std::size_t i = 0; i < held_.size(); ++i)
      released.push_back(idle_lock(clients_[i], i).release(held_[i]));
    return static_cast<std::uint64_t>(std::ranges::count_if(
        released, [](const future<bool>& each) { return !each.get().value_or(false); }));
  }

 private:
  void remove_store() {
    const auto removed = store_of(0).destroy().get_for(std::chrono::seconds{10});
    if (removed && removed->ok()) return;
    say(absl::StrCat("The store '", name_, "' may remain: remove it with atomix resource delete."));
  }
  [[nodiscard]] store<> store_of(std::size_t loop) {
    has_store_ = true;
    return clients_[loop % clients_.size()].get<store<>>(name_);
  }
  [[nodiscard]] lock idle_lock(const client& of, std::size_t number) const {
    return of.get<lock>(absl::StrCat(name_, "/", number)).temporary();
  }

  // One operation reads all keys at one revision, in pages of `limit`.
  absl::Status list(std::uint64_t limit) {
    const std::uint64_t batch =
        std::clamp<std::uint64_t>((1U << 20U) / (value_.size() + 1), 1, 100);
    for (std::uint64_t number = 0; number < options_.keys && !was_signalled;) {
      store_txn<> txn = store_of(0).txn();
      for (const std::uint64_t end = std::min(options_.keys, number + batch); number < end;
           ++number)
        txn.put(absl::StrFormat("/bench/k%08d", number), value_);
      if (absl::Status done = txn.commit().get().status(); !done.ok()) return done;
    }
    for (std::size_t i = 0; i < options_.outstanding; ++i) {
      loops_.emplace_back(
          std::bind_front(
              list_from, store_of(i), "/bench/k", read_options{.limit = limit}, options_.keys));
    }
    return absl::OkStatus();
  }

  const std::vector<client>& clients_;
  const load_options& options_;
  // No other run has this name.
  const std::string name_ =
      absl::StrCat("bench-work/", std::chrono::system_clock::now().time_since_epoch().count());
  const std::string value_ = std::string(options_.value_bytes, 'v');
  std::vector<work_loop> loops_;
  std::vector<store_watch> watches_;
  std::vector<lock_grant> held_;  // the lock of each idle client
  bool has_store_ = false;
};

struct kind_of_work {
  std::string_view name;
  absl::Status (prepared_work::*prepare)();
};
constexpr kind_of_work all_kinds_of_work[] = {
    {"lock", &prepared_work::contend},
    {"renew", &prepared_work::renew},
    {"txn", &prepared_work::write_guarded},
    {"list", &prepared_work::list_whole},
    {"pages", &prepared_work::list_pages},
    {"watch", &prepared_work::watch},
    {"idle", &prepared_work::idle}};

}  // namespace

std::vector<std::string> kinds_of_work() {
  std::vector<std::string> names;
  for (const kind_of_work& each : all_kinds_of_work)
    names.emplace_back(each.name);
  return names;
}

absl::StatusOr<load_result> measure_work(
    const std::string& kind, const std::vector<client>& clients, const load_options& options) {
  catch_first_signal();
  prepared_work work{clients, options};
  const auto prepare = std::ranges::find(all_kinds_of_work, kind, &kind_of_work::name)->prepare;
  absl::Status ready = (work.*prepare)();
  if (ready.ok() && options.warmup.count() > 0)
    ready = repeat_for(options.warmup, work.loops(), {}, is_interrupted).status();
  absl::StatusOr<load_result> result =
      ready.ok() ? repeat_for(options.time, work.loops(), options.pids, is_interrupted) : ready;
  const std::uint64_t lost_locks = work.clean_up();
  if (result.ok()) result->errors = lost_locks;
  return result;
}

}  // namespace atomix::tools
