// SPDX-License-Identifier: Apache-2.0
/// \file Writes a value piece by piece: the receiver of the pieces decides what to keep.
#pragma once

#include "actors/history/value.hpp"

#include <functional>
#include <string_view>

namespace atomix::checker {

using text_taker = std::function<void(std::string_view piece)>;

/// Writes `v` as EDN text that can be parsed again.
void write_text(const value& v, const text_taker& take);

}  // namespace atomix::checker
