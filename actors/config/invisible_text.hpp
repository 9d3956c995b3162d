// SPDX-License-Identifier: Apache-2.0
/// \file Characters that look like a space or like nothing and are neither: they come with text
/// that was copied from a web page, and become part of a name.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace atomix {

/// "line 3, column 5 has a no-break space (U+00A0)." for the first one outside of comments, which
/// begin with #, or with ; at the start of a line. A byte order mark at the very beginning counts
/// too.
[[nodiscard]] std::optional<std::string> find_invisible(std::string_view text);

}  // namespace atomix
