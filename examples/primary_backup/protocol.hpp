// SPDX-License-Identifier: Apache-2.0
// A register on a primary and a backup. It has a bug, which docs/learn/own_system.md finds and
// fixes.
#pragma once

#include <absl/strings/str_cat.h>
#include <atomix/context.hpp>

#include <cstdio>

using atomix::context;
using atomix::task;
using namespace std::chrono_literals;
using reply = absl::StatusOr<std::string>;

struct record {
  long version = 0;
  long value = 0;

  std::string text() const { return absl::StrCat("version ", version, " is ", value); }
  bool parse(const std::string& text) {
    return std::sscanf(text.c_str(), "version %ld is %ld", &version, &value) == 2;
  }
};

// Sends a request to the node of that role, and waits for the reply.
inline task<reply> ask(context& c, std::string role, std::string request) {
  const auto peer = co_await c.connect(c.hosts(role).at(0).address);
  if (!peer.ok()) co_return peer.status();
  (*peer)->send(request).IgnoreError();  // then `receive` fails too
  co_return co_await (*peer)->receive();
}

// Loads the node's record, and answers one request at a time. An error of the disk ends the node.
inline task<absl::Status> serve(context& c, task<reply> answer(context&, record&, std::string)) {
  record own;
  const reply file = co_await c.read_file("record");
  if (!file.ok() && !absl::IsNotFound(file.status())) co_return file.status();
  if (file.ok()) own.parse(*file);
  // A killed process may have left the file unsynced.
  const absl::Status synced = co_await c.write_file("record", own.text());
  if (!synced.ok()) co_return synced;

  const auto listener = c.listen(c.self().address);
  if (!listener.ok()) co_return listener.status();
  while (!c.stopping()) {
    const auto peer = co_await c.within(1s, (*listener)->accept());
    if (!peer.ok()) continue;
    const reply request = co_await c.within(100ms, (*peer)->receive());
    if (!request.ok()) continue;
    const reply result = co_await answer(c, own, *request);
    if (!result.ok()) co_return result.status();
    (*peer)->send(*result).IgnoreError();
  }
  co_return absl::OkStatus();
}

// The primary numbers each write. It says "ok" when both nodes have the write on disk.
inline task<reply> answer_as_primary(context& c, record& own, std::string request) {
  if (std::sscanf(request.c_str(), "write %ld", &own.value) != 1) co_return "unknown request";
  ++own.version;
  const reply copied = co_await c.within(200ms, ask(c, "backup", own.text()));
  const absl::Status saved = co_await c.write_file("record", own.text());
  if (!saved.ok()) co_return saved;
  co_return copied.ok() ? "ok" : "no reply from the backup";
}

// The backup answers reads. It ignores an old version, because a copy can arrive late.
inline task<reply> answer_as_backup(context& c, record& own, std::string request) {
  if (record copy; copy.parse(request) && copy.version > own.version) {
    own = copy;
    const absl::Status saved = co_await c.write_file("record", own.text());
    if (!saved.ok()) co_return saved;
  }
  co_return own.text();
}

inline task<absl::Status> primary(context& c) {
  return serve(c, answer_as_primary);
}

inline task<absl::Status> backup(context& c) {
  return serve(c, answer_as_backup);
}

// A user writes and reads, and records each call. A call without `returned` may have happened.
inline task<absl::Status> user(context& c) {
  while (!c.stopping()) {
    const long value = static_cast<long>(c.random().between(1, 999));
    atomix::observed write = c.call("register", "write", value);
    const reply written = co_await c.within(1s, ask(c, "primary", absl::StrCat("write ", value)));
    if (written.ok() && *written == "ok") write.returned();

    atomix::observed read = c.call("register", "read");
    const reply text = co_await c.within(1s, ask(c, "backup", "read"));
    if (record found; text.ok() && found.parse(*text)) read.returned(found.value);
    co_await c.sleep(500ms);
  }
  co_return absl::OkStatus();
}
