// SPDX-License-Identifier: Apache-2.0
/// \file The digests by which images name their parts.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace atomix::guest {

class sha256 {
 public:
  sha256();

  void add(std::string_view bytes);
  /// Returns 64 hexadecimal digits. Nothing can be added afterwards.
  [[nodiscard]] std::string finish();

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> state_;
};

/// Returns 64 hexadecimal digits. Throws `filesystem_error`.
[[nodiscard]] std::string sha256_of(const std::filesystem::path& file);

}  // namespace atomix::guest
