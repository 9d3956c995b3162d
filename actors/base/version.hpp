// SPDX-License-Identifier: Apache-2.0
/// \file The version of this software, as `status` shows it. CMake and the packages read it from
/// here. It rises whenever a format or a feature is added: docs/operate/versions.md.
#pragma once

/// The first number of `atomix::version`.
#define ATOMIX_VERSION_MAJOR 0
/// The second number of `atomix::version`.
#define ATOMIX_VERSION_MINOR 14
/// The third number of `atomix::version`.
#define ATOMIX_VERSION_PATCH 0
/// For `#if`: whether these headers are of that release, or of a later one.
#define ATOMIX_VERSION_AT_LEAST(major, minor, patch)                                   \
  (ATOMIX_VERSION_MAJOR * 1000000 + ATOMIX_VERSION_MINOR * 1000 + ATOMIX_VERSION_PATCH \
   >= (major) * 1000000 + (minor) * 1000 + (patch))

namespace atomix {

/// The release of these headers, as "major.minor.patch".
inline constexpr const char* version = "0.14.0";

}  // namespace atomix
