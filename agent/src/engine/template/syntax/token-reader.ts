// Reads tokens for a parser, with one token of lookahead. An unexpected token is a syntax error.
import type { Token } from 'nunjucks/src/lexer.js'
import { type SyntaxMistake, type Tokens, TYPE_WORDS, unexpectedToken } from './syntax-error.ts'

export class TokenReader {
  protected readonly tokens: Tokens

  constructor(tokens: Tokens) {
    this.tokens = tokens
  }

  protected next(): Token {
    const token = this.tokens.nextToken()
    if (token === null) throw this.unexpected(null, 'more')
    return token
  }

  protected peek(expected: string): Token {
    const token = this.tokens.peekToken()
    if (token === null) throw this.unexpected(null, expected)
    return token
  }

  protected isType(type: string): boolean {
    return this.tokens.peekToken()?.type === type
  }

  protected isWord(word: string): boolean {
    return this.isType('symbol') && this.tokens.peekToken()?.value === word
  }

  protected isOperator(operator: string): boolean {
    return this.isType('operator') && this.tokens.peekToken()?.value === operator
  }

  protected skipType(type: string): boolean {
    if (!this.isType(type)) return false
    this.next()
    return true
  }

  protected skipWord(word: string): boolean {
    if (!this.isWord(word)) return false
    this.next()
    return true
  }

  protected expect(type: string): Token {
    const token = this.tokens.nextToken()
    if (token?.type === type) return token
    throw this.unexpected(token, TYPE_WORDS[type] ?? type)
  }

  protected unexpected(token: Token | null, expected: string): SyntaxMistake {
    return unexpectedToken(token, expected, this.tokens)
  }
}
