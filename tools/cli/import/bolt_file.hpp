// SPDX-License-Identifier: Apache-2.0
/// \file Reads a file of bbolt, the B+ tree in which etcd keeps its data. The file comes from
/// outside, so every offset is checked, and no walk takes more steps than the file has bytes.
#pragma once

#include <absl/functional/function_ref.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <string_view>

namespace atomix::tools::etcd_import {

class bolt_file {
 public:
  /// The number of bytes that `begins_like_one` needs.
  static constexpr std::size_t start_bytes = 20;
  [[nodiscard]] static bool begins_like_one(std::string_view bytes);

  /// `bytes` must outlive the result. Errors, here and below: data_loss, with a clause that says
  /// why.
  [[nodiscard]] static absl::StatusOr<bolt_file> open(std::string_view bytes);

  using visitor = absl::FunctionRef<absl::Status(std::string_view key, std::string_view value)>;
  /// Visits a bucket of the top level in order, until `visit` fails. Errors: also not_found.
  [[nodiscard]] absl::Status for_each(std::string_view bucket, visitor visit) const;

 private:
  class walk;

  bolt_file(std::string_view bytes, std::uint64_t page_size, std::uint64_t root)
      : bytes_(bytes), page_size_(page_size), root_(root) {}

  std::string_view bytes_;
  std::uint64_t page_size_;
  std::uint64_t root_;
};

}  // namespace atomix::tools::etcd_import
