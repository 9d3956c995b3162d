// SPDX-License-Identifier: Apache-2.0
/// \file The machine of maps, entry by entry. Sessions are 1, 2 and 3; writes come from 1.
#pragma once

#include "resources/map/machine.hpp"

#include <absl/strings/str_cat.h>

#include "tests/resources/machine_fixture.hpp"

namespace atomix::resources::map {

using content = std::optional<std::string>;
using texts = std::vector<std::string>;
constexpr std::nullopt_t absent = std::nullopt;

class map_machine : public testing::Test {
 protected:
  template <class Write>
  static Write write(const std::string& key, const std::string& value, std::uint64_t ttl_ms) {
    Write op;
    op.set_key(key);
    op.set_value(value);
    op.set_ttl_ms(ttl_ms);
    return op;
  }
  static content content_of(const proto::Found& reply) {
    return reply.has_value() ? content{reply.value()} : absent;
  }
  content put(const std::string& key, const std::string& value, std::uint64_t ttl_ms = 0) {
    auto op = write<proto::Put>(key, value, ttl_ms);
    op.set_return_previous(true);
    return content_of(run.ask<proto::Found>(1, op));
  }
  content put_if_absent(
      const std::string& key, const std::string& value, std::uint64_t ttl_ms = 0) {
    return content_of(run.ask<proto::Found>(1, write<proto::PutIfAbsent>(key, value, ttl_ms)));
  }
  content replace(const std::string& key, const std::string& value, std::uint64_t ttl_ms = 0) {
    return content_of(run.ask<proto::Found>(1, write<proto::Replace>(key, value, ttl_ms)));
  }
  bool replace_if(
      const std::string& key,
      const std::string& expect,
      const std::string& update,
      std::uint64_t ttl_ms = 0) {
    proto::ReplaceIf op;
    op.set_key(key);
    op.set_expect(expect);
    op.set_update(update);
    op.set_ttl_ms(ttl_ms);
    return run.ask<proto::Answer>(1, op).yes();
  }
  content remove(const std::string& key) {
    proto::Remove op;
    op.set_key(key);
    return content_of(run.ask<proto::Found>(1, op));
  }
  bool remove_if(const std::string& key, const std::string& value) {
    proto::RemoveIf op;
    op.set_key(key);
    op.set_value(value);
    return run.ask<proto::Answer>(1, op).yes();
  }
  void clear() { EXPECT_TRUE(run.command(1, proto::Clear{}).ok()); }
  template <class Op>
  void listening(std::uint64_t session, const content& key, std::uint64_t listener) {
    Op op;
    if (key) op.set_key(*key);
    op.set_listener(listener);
    EXPECT_TRUE(run.command(session, op).ok());
  }
  void listen(std::uint64_t session, const content& key = absent, std::uint64_t listener = 1) {
    listening<proto::Listen>(session, key, listener);
  }
  void unlisten(std::uint64_t session, const content& key = absent, std::uint64_t listener = 1) {
    listening<proto::Unlisten>(session, key, listener);
  }

  content get(const std::string& key) {
    proto::Get op;
    op.set_key(key);
    return content_of(run.look<proto::Found>(1, op));
  }
  bool contains_key(const std::string& key) {
    proto::ContainsKey op;
    op.set_key(key);
    return run.look<proto::Answer>(1, op).yes();
  }
  bool contains_value(const std::string& value) {
    proto::ContainsValue op;
    op.set_value(value);
    return run.look<proto::Answer>(1, op).yes();
  }
  std::uint64_t size() { return run.look<proto::Size>(1, proto::GetSize{}).entries(); }
  /// "a=1 b=2", with "..." if there is more.
  std::string scan(const content& after = absent, std::uint64_t limit = 0) {
    proto::Scan op;
    op.set_keys(true);
    op.set_values(true);
    if (after) op.set_after(*after);
    op.set_limit(limit);
    const auto reply = run.look<proto::Scanned>(1, op);
    std::string text;
    for (int i = 0; i < reply.keys_size(); ++i)
      absl::StrAppend(&text, i == 0 ? "" : " ", reply.keys(i), "=", reply.values(i));
    return text + (reply.more() ? " ..." : "");
  }
  /// Takes events as texts: "+a=1", "a=1>2", "-a=2", "-a=2 expired", "cleared 3".
  texts heard(std::uint64_t session) {
    texts result;
    for (const std::string& bytes : run.take_events(session)) {
      if (const auto cleared = decode_as<machine::events, proto::Cleared>(bytes)) {
        result.push_back(absl::StrCat("cleared ", cleared->entries()));
      } else if (const auto e = decode_as<machine::events, proto::Changed>(bytes)) {
        result.push_back(
            absl::StrCat(
                !e->has_old_value() ? "+" : (e->has_new_value() ? "" : "-"),
                e->key(),
                "=",
                e->old_value(),
                e->has_old_value() && e->has_new_value() ? ">" : "",
                e->new_value(),
                e->expired() ? " expired" : ""));
      }
    }
    return result;
  }

  machine_fixture<machine> run;
};

}  // namespace atomix::resources::map
