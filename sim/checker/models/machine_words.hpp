// SPDX-License-Identifier: Apache-2.0
/// \file Operations of machines, which are Protobuf messages, in the words of histories.
///
/// `CompareAndSet` is called "compare-and-set". Its argument is a map of its fields,
/// `{:expect 1, :update 2}`, or their values in order, `[1 2]`, or that of the first field alone.
/// Where bytes are wanted, a number is its decimal text. A reply with one field is its value, one
/// with several a map of them, one with none nil.
///
/// Operations refer to places in the log, which machines hand out, by fields named `token`, `epoch`
/// or `version`; what ends by itself is said by fields whose names end with `_ms`.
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
/// Of the first field alone; nil if there is none.
[[nodiscard]] value first_of(const google::protobuf::Message& reply);

/// Errors: invalid_argument, with the field and what it takes. Fields that are messages or lists
/// cannot be filled.
[[nodiscard]] absl::Status fill(google::protobuf::Message& operation, const value& argument);

/// The place in the log that the operation refers to; 0 if it refers to none.
[[nodiscard]] std::uint64_t place_meant(const google::protobuf::Message& operation);
/// Requires: it refers to one.
void mean_place(google::protobuf::Message& operation, std::uint64_t place);
/// Something of it ends by itself, some time later.
[[nodiscard]] bool has_time_limit(const google::protobuf::Message& operation);

}  // namespace atomix::checker
