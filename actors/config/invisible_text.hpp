// SPDX-License-Identifier: Apache-2.0
/// \file Finds invisible characters and look-alikes of the space. They come with text that was
/// copied from a web page, and would become part of a name.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace atomix {

/// Describes the first such character, with its line and column. It skips comments, which begin
/// with #, or with ; at the start of a line.
[[nodiscard]] std::optional<std::string> find_invisible(std::string_view text);

}  // namespace atomix
