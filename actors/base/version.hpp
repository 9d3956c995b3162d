// SPDX-License-Identifier: Apache-2.0
/// \file The version of this software, as `status` shows it. CMake and the packages read it from
/// here. It rises whenever a format or a feature is added: docs/operate/versions.md.
#pragma once

namespace atomix {

/// The release of these headers, as "major.minor.patch".
inline constexpr const char* version = "0.11.0";

}  // namespace atomix
