// SPDX-License-Identifier: Apache-2.0
/// \file A response that its client has not taken yet. Responses may share a part of their bytes.
#pragma once

#include <absl/container/inlined_vector.h>

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace atomix::server::etcd {

class encoded_response {
 public:
  explicit encoded_response(std::string first);

  void append(std::string_view bytes);
  /// Keeps a reference in place of a copy, unless there are few bytes.
  void share(const std::shared_ptr<const std::string>& bytes);

  [[nodiscard]] std::size_t whole_size() const { return size_; }
  /// Returns the number of bytes that are not consumed yet.
  [[nodiscard]] std::size_t size() const { return size_ - all_consumed_; }
  /// Returns the bytes that this response does not share. They are held until it is destroyed.
  [[nodiscard]] std::size_t own_bytes() const { return own_bytes_; }
  /// Returns the unconsumed rest of the current piece. Requires: `size() > 0`.
  [[nodiscard]] std::string_view next() const { return pieces_[first_].bytes().substr(consumed_); }
  /// Requires: `bytes <= next().size()`.
  void consume(std::size_t bytes);

 private:
  struct piece {
    std::string own;
    std::shared_ptr<const std::string> shared;

    [[nodiscard]] std::string_view bytes() const { return shared ? *shared : own; }
  };

  absl::InlinedVector<piece, 1> pieces_;
  std::size_t first_ = 0;
  std::size_t consumed_ = 0;  // bytes consumed of the current piece
  std::size_t all_consumed_ = 0;
  std::size_t size_ = 0;
  std::size_t own_bytes_ = 0;
};

}  // namespace atomix::server::etcd
