// SPDX-License-Identifier: Apache-2.0
/// \file What the uses of public names are written with. They are compiled and linked, but not run.
#pragma once

#include <atomix/machine.hpp>

#include <concepts>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

#include <google/protobuf/wrappers.pb.h>

/// An argument of the type `T`.
template <class T>
T an() {
  std::abort();
}

/// Emits the call, and demands the type that its result had in the release.
#define USE(call, ...)                                       \
  static_assert(std::is_same_v<decltype call, __VA_ARGS__>); \
  (void)call

#define FIELD(name, ...) static_assert(std::is_same_v<decltype(Self::name), __VA_ARGS__>)

/// A constructor of the derived class `uses`, which calls one of `Class`.
#define CONSTRUCT(uses, ...) \
  [[gnu::used]] explicit uses(std::integral_constant<int, __LINE__>) : Class(__VA_ARGS__) {}

/// Arguments for templates.
namespace samples {

using put = google::protobuf::Int64Value;
using get = google::protobuf::BoolValue;
using events = atomix::resources::op_list<put>;

struct shelf {
  static constexpr std::string_view type_name = "shelf";
  using commands = atomix::resources::op_list<put>;
  using queries = atomix::resources::op_list<get>;

  void apply(atomix::resources::commit_context&, const put& op) { number = op.value(); }
  void query(atomix::resources::query_context& c, const get& op) const { c.reply(op); }
  auto state() { return std::tie(number); }

  std::int64_t number = 0;
};

/// Has the fields that some templates expect of a Protobuf message.
template <int Kind>
struct message {
  static std::uint64_t listener() { return 0; }
  static bool temporary() { return false; }
  static bool yes() { return false; }
  static void set_yes(bool) {}
  // NOLINTBEGIN(readability-identifier-naming): the names are Protobuf's
  static bool ParseFromArray(const void*, int) { return false; }
  static bool ParseFromString(const std::string&) { return false; }
  // NOLINTEND(readability-identifier-naming)
};

}  // namespace samples
