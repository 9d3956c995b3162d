// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/encoded_response.hpp"

namespace atomix::server::etcd {

encoded_response::encoded_response(std::string first) : size_(first.size()), own_bytes_(size_) {
  pieces_.push_back({std::move(first), nullptr});
}

void encoded_response::append(std::string_view bytes) {
  if (bytes.empty()) return;
  if (pieces_.back().shared != nullptr) pieces_.emplace_back();
  pieces_.back().own += bytes;
  size_ += bytes.size();
  own_bytes_ += bytes.size();
}

void encoded_response::share(const std::shared_ptr<const std::string>& bytes) {
  if (bytes->size() <= 4 * sizeof(piece)) return append(*bytes);
  pieces_.push_back({{}, bytes});
  size_ += bytes->size();
  own_bytes_ += 2 * sizeof(piece);
}

void encoded_response::consume(std::size_t bytes) {
  all_consumed_ += bytes;
  consumed_ += bytes;
  if (consumed_ < pieces_[first_].bytes().size()) return;
  pieces_[first_++].shared.reset();
  consumed_ = 0;
}

}  // namespace atomix::server::etcd
