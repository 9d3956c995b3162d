// SPDX-License-Identifier: Apache-2.0
/// \file Errors that report damaged files.
#pragma once

#include <absl/status/status.h>

#include <cstdint>
#include <optional>
#include <string>

namespace atomix::raft {

/// Returns a data_loss error that says what is wrong, and what an operator can do.
[[nodiscard]] absl::Status damaged(const std::string& what);
/// Returns the sentences of `error` that say what is wrong, without the advice to operators.
[[nodiscard]] std::string cause_of_damage(const absl::Status& error);

/// Returns the error of a read from this segment, marked for `damaged_segment`. An error that says
/// nothing about the file, such as a lack of descriptors, gets no mark.
[[nodiscard]] absl::Status in_segment(std::uint64_t sequence, absl::Status error);
[[nodiscard]] std::optional<std::uint64_t> damaged_segment(const absl::Status& error);
/// Returns the error of a read, marked for `is_unreadable` if the device has failed.
[[nodiscard]] absl::Status as_read_error(absl::Status error);
/// Whether the device could not read a file. Unlike other damage, that may pass.
[[nodiscard]] bool is_unreadable(const absl::Status& error);
/// Whether this error of a read shows that the file is damaged, unreadable or missing.
[[nodiscard]] bool blames_file(const absl::Status& error);

}  // namespace atomix::raft
