// SPDX-License-Identifier: Apache-2.0
/// \file Converts between the Protobuf operations of machines and the values of histories.
///
/// `CompareAndSet` is called "compare-and-set". Its argument is a map of its fields,
/// `{:expect 1, :update 2}`, or their values in order, `[1 2]`, or that of the first field alone.
/// Where bytes are wanted, a number is its decimal text. A reply with one field is its value, one
/// with several a map of them, one with none nil. A Protobuf `map` is a list of its entries, each
/// with `:key` and `:value`, sorted by key.
///
/// Fields named `token`, `epoch` or `version` refer to log indices ("places") that the machine
/// handed out. Fields whose names end in `_ms` are time limits.
#pragma once

#include "actors/history/value.hpp"

#include <absl/status/status.h>
#include <google/protobuf/message.h>

#include <cstdint>
#include <string>

namespace atomix::checker {

/// The name of the operation in histories: "compare-and-set" for `CompareAndSet`.
[[nodiscard]] std::string word_of(const google::protobuf::Message& operation);
/// The value of the only field, a map of several fields, or nil if there is none.
[[nodiscard]] value value_of(const google::protobuf::Message& reply);
/// The value of the first field alone; nil if there is none.
[[nodiscard]] value first_of(const google::protobuf::Message& reply);
/// Whether `result` has the shape of a reply of this type, or of its first field. `type` is null if
/// the machine gave no reply.
[[nodiscard]] bool can_be_reply(const value& result, const google::protobuf::Descriptor* type);
/// Returns 1 for `{:count 1}` if `count` is the only field of `type`; otherwise `result` itself.
[[nodiscard]] const value& without_field_name(
    const value& result, const google::protobuf::Descriptor* type);

/// Sets the fields of `operation` from `argument`. Fields that are messages or lists cannot be
/// filled.
/// Errors: invalid_argument, with the field and what it takes.
[[nodiscard]] absl::Status fill(google::protobuf::Message& operation, const value& argument);

/// The log index that the operation refers to; 0 if it refers to none.
[[nodiscard]] std::uint64_t place_meant(const google::protobuf::Message& operation);
/// Sets the log index that the operation refers to. Requires: it refers to one.
void mean_place(google::protobuf::Message& operation, std::uint64_t place);
/// Whether the operation sets a time limit, such as a time to live.
[[nodiscard]] bool has_time_limit(const google::protobuf::Message& operation);

}  // namespace atomix::checker
