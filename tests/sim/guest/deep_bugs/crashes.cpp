// SPDX-License-Identifier: Apache-2.0
// Bugs that need a crash in one rare file call, or two crashes in a row.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <functional>

#include "tests/sim/guest/deep_bugs/link.hpp"
#include "tests/sim/guest/deep_bugs/twin.hpp"

namespace deep_bugs {
namespace {

enum request_kind : std::uint8_t { get_counter, add_to_counter };

void sync_path(const char* path) {
  const int file = ::open(path, O_RDONLY);
  if (file < 0) return;
  ::fsync(file);
  ::close(file);
}

// Returns 0 if the file is missing or empty.
std::int64_t load(const char* path) {
  std::int64_t number = 0;
  const int file = ::open(path, O_RDONLY);
  if (file < 0) return 0;
  ::read(file, &number, sizeof number);
  ::close(file);
  return number;
}

void store(const char* path, std::int64_t number) {
  const int file = ::open(path, O_WRONLY | O_CREAT, 0600);
  if (file < 0) std::abort();
  ::write(file, &number, sizeof number);
  ::fsync(file);
  ::close(file);
}

void remove_durably(const char* path) {
  ::unlink(path);
  sync_path(".");
}

void serve_counter(std::int64_t value, const std::function<void(std::int64_t)>& save) {
  const link client{"client1"};
  for (say("ready");;) {
    const auto request = client.receive(-1);
    if (!request) continue;
    if (request->kind == add_to_counter) save(++value);
    client.send({request->kind, request->number, value});
  }
}

}  // namespace

void watch_counter(bool /*has_bug*/) {
  const link server{"node1"};
  std::int64_t highest = 0;
  say("ready");
  for (std::int64_t number = 0;; ++number, idle(40)) {
    const auto reply =
        server.ask({::arc4random_uniform(8) == 0 ? add_to_counter : get_counter, number}, 30);
    if (!reply) continue;
    expect(reply->value >= highest, "the counter has gone back");
    highest = reply->value;
  }
}

// Every 16th write makes a snapshot. The bug empties the log before the snapshot has its name.
void truncate_before_rename(bool has_bug) {
  for (const char* path : {"log", "snapshot", "."})
    sync_path(path);
  serve_counter(std::max(load("log"), load("snapshot")), [has_bug](std::int64_t value) {
    store("log", value);
    sync_path(".");
    if (value % 16 != 0) return;
    store("snapshot.new", value);
    if (has_bug) ::truncate("log", 0);
    std::rename("snapshot.new", "snapshot");
    sync_path(".");
    ::truncate("log", 0);
  });
}

// After a kill, the page cache may have a write that was never synced. The bug serves it.
void serve_unsynced_recovery(bool has_bug) {
  if (!has_bug) sync_path("log");
  ::close(::open("log", O_WRONLY | O_CREAT, 0600));
  sync_path(".");
  serve_counter(load("log"), [](std::int64_t value) { store("log", value); });
}

// A journal undoes half a transaction. The bug removes the journal before it has undone that.
void drop_journal_early(bool has_bug) {
  sync_path("journal");
  sync_path(".");
  if (const std::int64_t journal = load("journal")) {
    if (has_bug) remove_durably("journal");
    store("first", journal - 1);
    store("second", journal - 1);
  }
  remove_durably("journal");
  expect(load("first") == load("second"), "half of a transaction has survived");
  for (say("ready");; idle(1'000)) {
    const std::int64_t next = load("first") + 1;
    store("journal", next);
    sync_path(".");
    store("first", next);
    store("second", next);
    sync_path(".");
    remove_durably("journal");
  }
}

}  // namespace deep_bugs
