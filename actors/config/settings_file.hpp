// SPDX-License-Identifier: Apache-2.0
/// \file The options in a member's configuration file, for `atomix server` and for embedded
/// replicas.
#pragma once

#include <absl/functional/function_ref.h>
#include <absl/status/statusor.h>

#include <string>

namespace atomix {

/// Takes one option. `name` is that of the flag, without its dashes.
/// Errors: not_found – there is no such option; others – why the value is wrong.
using setting_sink =
    absl::FunctionRef<absl::Status(const std::string& name, const std::string& value)>;

/// Errors: not_found.
[[nodiscard]] absl::StatusOr<std::string> read_settings_file(const std::string& path);
/// Passes each option of `text`, the content of `path`, to `take`.
/// Errors: invalid_argument, with the path and the line.
[[nodiscard]] absl::Status for_each_setting(
    const std::string& text, const std::string& path, setting_sink take);

}  // namespace atomix
