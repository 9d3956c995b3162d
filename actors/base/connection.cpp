// SPDX-License-Identifier: Apache-2.0
#include "actors/base/connection.hpp"

ATOMIX_CONNECTION_MESSAGES(ATOMIX_DEFINE_MESSAGE)
